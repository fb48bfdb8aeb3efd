package io.regent.controller.zk.registry;

import io.regent.controller.port.Standing;
import io.regent.controller.port.Standing.ControllerKind;
import io.regent.metadata.LeaderConfirmation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a broker may accept writes as a leader. Regent's controller replaces a suspected leader by another member of the
 * ISR, and may be unable to notify it. Apache Kafka's controller does not, so under it the fence never closes.
 *
 * <p>The fence has three states:
 *
 * <ul>
 *   <li><i>Open</i>, at the start: every role counts.
 *   <li><i>Closed</i>: no role counts. The fence closes when the broker is reported while another Regent node is the controller, or
 *       has lost its registration while the controller is not Kafka's.
 *   <li><i>Reopened</i>: a role counts if the controller has sent it since. Under Regent's controller the broker registers again when
 *       the reports have ended, and roles for the new broker epoch count. Kafka's controller would take that for a restart, and might
 *       elect a replica outside the ISR. It sends all roles when it takes over, so the roles of its term count instead.
 * </ul>
 *
 * <p>A role that does not count still allows writes if no other member of the ISR can have taken over. So the fence records for each
 * other broker which roles counted when that broker was last live. An earlier closing thereby stays in force for a partition that was
 * never confirmed, even if its new leader has died since.
 *
 * <p>{@link #allowsWrites} is thread-safe; all other methods are for the session's thread.
 */
public final class WriteFence implements BrokerRegistrar.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(WriteFence.class);

    /** The confirmations that count: those for this broker epoch or a later one, and those from this term or a later one. */
    private record Threshold(long brokerEpoch, int controllerId, int controllerEpoch) {
        static final Threshold OPEN = ofRegistration(Long.MIN_VALUE);
        static final Threshold CLOSED = ofRegistration(Long.MAX_VALUE);

        static Threshold ofRegistration(long brokerEpoch) {
            return new Threshold(brokerEpoch, Standing.NO_CONTROLLER, Integer.MAX_VALUE);
        }

        static Threshold ofTerm(Standing standing) {
            return new Threshold(Long.MAX_VALUE, standing.controllerId(), standing.controllerEpoch());
        }

        /** The id is compared because the epoch may be that of the previous controller: see {@link Standing}. */
        boolean isMetBy(LeaderConfirmation confirmation) {
            return confirmation.brokerEpoch() >= brokerEpoch
                    || confirmation.controllerEpoch() > controllerEpoch
                    || (confirmation.controllerEpoch() == controllerEpoch
                            && confirmation.controllerId() == controllerId);
        }
    }

    private final Runnable registerAgain;

    private volatile Threshold current = Threshold.OPEN;

    /** For each other broker, the threshold when it was last live. Immutable, and written before {@link #current}. */
    private volatile Map<Integer, Threshold> bySuccessor = Map.of();

    private Standing standing = Standing.UNKNOWN;
    private long brokerEpoch = -1;
    private boolean unregistered;

    /** Whether the broker was reported while the fence was closed, and has not requested a new registration since. */
    private boolean renewalDue;

    /** @param registerAgain {@link BrokerRegistrar#registerAgain} of the registrar that has this fence as its listener */
    public WriteFence(Runnable registerAgain) {
        this.registerAgain = registerAgain;
    }

    /**
     * Whether the broker may accept writes for a partition that it leads.
     *
     * @param isr the largest ISR that may be in force
     */
    public boolean allowsWrites(LeaderConfirmation confirmation, Set<Integer> isr) {
        return current.isMetBy(confirmation) || !mayBeReplaced(confirmation, isr);
    }

    private boolean mayBeReplaced(LeaderConfirmation confirmation, Set<Integer> isr) {
        Map<Integer, Threshold> thresholds = bySuccessor;
        for (Integer member : isr) {
            if (!thresholds.getOrDefault(member, Threshold.OPEN).isMetBy(confirmation)) {
                return true;
            }
        }
        return false;
    }

    /** The reports against this broker, the controller or the live brokers have changed. */
    public void standingChanged(Standing now) {
        standing = now;
        if (now.controller() == ControllerKind.KAFKA) {
            reopenForKafka();
            return;
        }
        if (unregistered) {
            close("This broker has lost its registration");
        } else if (now.reported() && now.controller() == ControllerKind.OTHER_REGENT_NODE) {
            close("Other nodes report this broker as silent");
        }
        if (isClosed() || now.controller() == ControllerKind.OTHER_REGENT_NODE) {
            recordLiveBrokers(current);
        }
        if (now.reported()) {
            renewalDue = isClosed();
        } else if (renewalDue && now.controller() != ControllerKind.UNKNOWN) {
            renewalDue = false;
            registerAgain.run();
        }
    }

    @Override
    public void lost() {
        unregistered = true;
        standingChanged(standing);
    }

    @Override
    public void registered(long epoch) {
        boolean zooKeeperWasRestored = epoch < brokerEpoch;
        brokerEpoch = epoch;
        unregistered = false;
        if (isClosed() ? !renewalDue : zooKeeperWasRestored) {
            reopen(Threshold.ofRegistration(epoch));
            LOG.info(
                    "This broker accepts writes again for each partition that the controller confirms for broker epoch {}",
                    epoch);
        }
    }

    private void reopenForKafka() {
        if (isClosed()) {
            renewalDue = false;
            reopen(Threshold.ofTerm(standing));
            LOG.info(
                    "Apache Kafka's broker {} is now the controller. This broker accepts writes again for each partition"
                            + " that this controller confirms",
                    standing.controllerId());
        }
    }

    private boolean isClosed() {
        return current.equals(Threshold.CLOSED);
    }

    private void close(String reason) {
        if (!isClosed()) {
            recordLiveBrokers(Threshold.CLOSED);
            current = Threshold.CLOSED;
            LOG.warn(
                    "{}; it rejects writes until it has registered again and the controller has confirmed its roles."
                            + " Partitions that no other in-sync replica can take over still accept writes",
                    reason);
        }
    }

    private void reopen(Threshold threshold) {
        Map<Integer, Threshold> next = new HashMap<>(bySuccessor);
        next.replaceAll((id, before) -> before.equals(Threshold.CLOSED) ? threshold : before);
        bySuccessor = Map.copyOf(next);
        current = threshold;
    }

    private void recordLiveBrokers(Threshold threshold) {
        Map<Integer, Threshold> next = new HashMap<>(bySuccessor);
        standing.otherLiveBrokers().forEach(id -> next.put(id, threshold));
        bySuccessor = Map.copyOf(next);
    }
}
