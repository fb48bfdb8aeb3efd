package io.regent.controller.zk.registry;

import io.regent.controller.loop.port.Standing;
import io.regent.controller.loop.port.Standing.ControllerKind;
import io.regent.metadata.LeaderConfirmation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a broker may accept writes as a leader. Regent's controller replaces a suspected leader with another
 * member of the ISR, and may be unable to notify the old leader. The fence stops the old leader from acknowledging
 * records that it would later have to truncate.
 *
 * <p>Each partition has a {@link LeaderConfirmation} from the last request that named this broker as its leader. The
 * state of the fence decides which confirmations count. While the fence is <i>Open</i>, as it is at the start, all
 * count. While it is <i>Closed</i>, none counts. Once it is <i>Reopened</i>, only those count that were sent for the
 * new registration or term. These are the transitions:
 *
 * <pre>
 * Open or Reopened to
 *   Closed    when the broker is reported as silent and another Regent node is the controller
 *   Closed    when the broker has lost its registration and the controller is not Kafka's
 *   Reopened  when the broker gets a lower broker epoch, as after a restore of ZooKeeper
 *
 * Closed to
 *   Reopened  for the new broker epoch, when the broker registers and no renewal is due
 *   Reopened  for the new term, when one of Apache Kafka's brokers becomes the controller
 * </pre>
 *
 * <p>A renewal becomes due if the broker is reported while the fence is closed. Once the reports have ended and a
 * Regent controller is known, the fence has the broker register again, and the controller then sends all its roles. No
 * renewal is made under Kafka's controller, which would treat it as a restart and might elect a replica outside the
 * ISR. That controller sends all roles anyway when it takes over.
 *
 * <p>A partition whose confirmation does not count still accepts writes if no other member of its ISR can have taken
 * over. To decide that, the fence records for each other broker which confirmations counted when that broker was last
 * live.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>The fence is never closed under Kafka's controller, which does not replace a leader on suspicion.
 *   <li>The fence never returns to Open, and no timer reopens it.
 *   <li>A closing stays in force for a partition until a controller confirms the leadership, even if the broker that
 *       may have taken over has died since. This relies on rising broker epochs, so brokers must be restarted after a
 *       restore of ZooKeeper.
 *   <li>A partition whose ISR holds only this broker is never fenced.
 * </ul>
 *
 * <p>{@link #allowsWrites} is thread-safe; all other methods are for the session's thread.
 */
public final class WriteFence implements BrokerRegistrar.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(WriteFence.class);

    /**
     * Defines which confirmations count: those for this broker epoch or a later epoch, and those from this term or a
     * later term.
     */
    private record Threshold(long brokerEpoch, int controllerId, int controllerEpoch) {
        static final Threshold OPEN = ofRegistration(Long.MIN_VALUE);
        static final Threshold CLOSED = ofRegistration(Long.MAX_VALUE);

        static Threshold ofRegistration(long brokerEpoch) {
            return new Threshold(brokerEpoch, Standing.NO_CONTROLLER, Integer.MAX_VALUE);
        }

        static Threshold ofTerm(Standing standing) {
            return new Threshold(Long.MAX_VALUE, standing.controllerId(), standing.controllerEpoch());
        }

        /**
         * The controller id is compared because the epoch may be that of the previous controller: see {@link Standing}.
         */
        boolean isMetBy(LeaderConfirmation confirmation) {
            return confirmation.brokerEpoch() >= brokerEpoch
                    || confirmation.controllerEpoch() > controllerEpoch
                    || (confirmation.controllerEpoch() == controllerEpoch
                            && confirmation.controllerId() == controllerId);
        }
    }

    private final Runnable registerAgain;

    private volatile Threshold current = Threshold.OPEN;

    /**
     * For each other broker, the threshold that applied when that broker was last live. The map is immutable, and is
     * written before {@link #current}.
     */
    private volatile Map<Integer, Threshold> bySuccessor = Map.of();

    private Standing standing = Standing.UNKNOWN;
    private long brokerEpoch = -1;
    private boolean unregistered;

    /** Whether the broker was reported while the fence was closed, and has not requested a new registration since. */
    private boolean renewalDue;

    /**
     * @param registerAgain {@link BrokerRegistrar#registerAgain} of the registrar that has this fence as its listener
     */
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
