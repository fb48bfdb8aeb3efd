package io.regent.controller.loop;

import io.regent.controller.core.decision.Term;
import io.regent.controller.port.BrokerLink;
import io.regent.controller.port.LinkEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Waits until brokers have taken up all that was announced to them. Used by the loop only, for one term. */
final class Receivers {
    /** A broker that takes longer may hang. Until it responds, only the steps that would elect it wait for it. */
    static final long TIMEOUT_MS = 3_000;

    private final Term term;
    private final BrokerLink link;
    private final Delays delays;

    /** The wait that each outstanding report belongs to, by broker. That wait may have timed out. */
    private final Map<Integer, Wait> outstanding = new HashMap<>();

    private record Wait(Set<Integer> missing, Set<Integer> unready, Consumer<Set<Integer>> next) {
        void end() {
            unready.addAll(missing);
            missing.clear();
            next.accept(unready);
        }
    }

    Receivers(Term term, BrokerLink link, Delays delays) {
        this.term = term;
        this.link = link;
        this.delays = delays;
    }

    /**
     * Begins a wait, after the previous one has ended.
     *
     * @param next is called once, perhaps at once, with the brokers that are late or whose standby is not ready
     */
    void await(Set<Integer> brokers, boolean checksStandby, Consumer<Set<Integer>> next) {
        Wait wait = new Wait(new TreeSet<>(), new TreeSet<>(outstanding.keySet()), next);
        for (int id : brokers) {
            if (!outstanding.containsKey(id) && link.reportWhenCaughtUp(term, id, checksStandby)) {
                outstanding.put(id, wait);
                wait.missing().add(id);
            }
        }
        if (wait.missing().isEmpty()) {
            wait.end();
            return;
        }
        delays.after(TIMEOUT_MS, () -> {
            if (!wait.missing().isEmpty()) {
                wait.end();
            }
        });
    }

    /** The brokers that have not responded since their wait timed out. Called between waits. */
    Set<Integer> late() {
        return Set.copyOf(outstanding.keySet());
    }

    void caughtUp(LinkEvent.CaughtUp report) {
        Wait wait = outstanding.remove(report.brokerId());
        if (wait != null && wait.missing().remove(report.brokerId())) {
            if (report.isStandbyBehind()) {
                wait.unready().add(report.brokerId());
            }
            if (wait.missing().isEmpty()) {
                wait.end();
            }
        }
    }
}
