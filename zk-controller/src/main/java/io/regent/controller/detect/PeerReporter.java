package io.regent.controller.detect;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.function.Supplier;

/**
 * Reports what sockets and heartbeats show about one registration of a peer, and remembers which reports stand. A
 * report of death or silence stands until the peer responds, even if the peer registers again. Silence is independent
 * of the {@link Verdict}, because the network may be its cause. Confined to its event loop.
 */
final class PeerReporter implements PeerHeartbeat.Listener {

    /** Evidence changes a verdict only to a later constant, and a response resets it. Each change is reported once. */
    enum Verdict {
        ALIVE,
        /** The process hangs, or was reported dead under an earlier registration. It may still exit. */
        PRESUMED_DEAD,
        /** The connections to this registration have shown that the process has exited. */
        EXITED
    }

    private final BrokerRegistration peer;
    private final PeerConnections.Listener listener;
    private final Supplier<String> addressNote;

    private Verdict verdict = Verdict.ALIVE;
    private boolean isSilent;

    /** @param addressNote gives the text that names the peer's IP address in the report of a hang */
    PeerReporter(BrokerRegistration peer, PeerConnections.Listener listener, Supplier<String> addressNote) {
        this.peer = peer;
        this.listener = listener;
        this.addressNote = addressNote;
    }

    /** Inherits the reports on the previous registration. Silence is inherited only if a heartbeat can end it. */
    void continueFrom(PeerReporter previous, boolean hasHeartbeats) {
        verdict = previous.verdict == Verdict.ALIVE ? Verdict.ALIVE : Verdict.PRESUMED_DEAD;
        isSilent = previous.isSilent && hasHeartbeats;
    }

    Verdict verdict() {
        return verdict;
    }

    boolean isSilent() {
        return isSilent;
    }

    void exited(String evidence) {
        reportDead(Verdict.EXITED, PeerWatch.Sign.CLOSED_CONNECTIONS, evidence);
    }

    @Override
    public void hangs(String evidence) {
        reportDead(Verdict.PRESUMED_DEAD, PeerWatch.Sign.MISSED_HEARTBEATS, evidence + addressNote.get());
    }

    private void reportDead(Verdict next, PeerWatch.Sign sign, String evidence) {
        if (next.compareTo(verdict) > 0) {
            verdict = next;
            listener.reported(new PeerWatch.Dead(peer.id(), peer.epoch(), sign, evidence));
        }
    }

    @Override
    public void silent() {
        isSilent = true;
        listener.silenceChanged(peer.id(), true);
    }

    @Override
    public void answered(long rollCall) {
        listener.reported(new PeerWatch.Answered(peer.id(), peer.epoch(), rollCall));
    }

    @Override
    public void responded() {
        listener.responded();
    }

    @Override
    public void respondsAgain() {
        if (isSilent) {
            isSilent = false;
            listener.silenceChanged(peer.id(), false);
        }
        if (verdict != Verdict.ALIVE) {
            verdict = Verdict.ALIVE;
            listener.reported(new PeerWatch.Revived(peer.id(), peer.epoch()));
        }
    }
}
