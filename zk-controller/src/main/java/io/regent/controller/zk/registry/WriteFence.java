package io.regent.controller.zk.registry;

import io.regent.controller.status.Replaceability;
import io.regent.controller.status.Replaceability.ControllerKind;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a broker may accept writes as a leader. Regent's controller replaces a suspected leader with another
 * member of the ISR, and may be unable to notify the old leader. The fence stops the old leader from acknowledging
 * records that it would later have to truncate.
 *
 * <p>The fence closes for all partitions when the broker is reported as silent or loses its registration, unless the
 * controller is Kafka's, which replaces no leader on suspicion. After the time that a commit may take, the broker reads
 * the states of its partitions, and opens those that have no other leader in ZooKeeper. A commit may also come at any
 * later time, so the broker watches each state until a controller sends it another leader epoch.
 *
 * <p>A suspected broker opens nothing while it has no registration, since another process may have its id, or while it
 * has no connection to ZooKeeper. A partition whose ISR holds only this broker is never fenced.
 *
 * <p>{@link #allowsWrites} and {@link #mayBeTakenOver} are thread-safe; all other methods are for the session's thread.
 *
 * <p>A closed fence still lets fetches through, so that earlier writes complete. Writes with {@code acks=all} need no
 * fence, since the new leader has stopped fetching. A partition whose state the broker may not read stays fenced while
 * the broker is suspected. An opened partition closes again if its leader changes, or if a reported broker loses its
 * connection to ZooKeeper. The consumers of a replaced leader see nothing new until they refresh their metadata, unless
 * the leader was replaced for a stalled disk and disconnects them.
 */
public final class WriteFence implements BrokerRegistrar.Listener, ZkSession.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(WriteFence.class);

    /** How long the fence stays closed at least, so that a commit that is on its way arrives before the read. */
    public static final long COMMIT_WAIT_MS = 1_000;

    /**
     * How long a reported broker waits to be replaced by a live member of the ISR. That is enough for a new controller
     * to take over first. If nothing has moved by then, the controller probably cannot reach that member either.
     */
    public static final long SUCCESSOR_WAIT_MS = 10_000;

    private static final long CHECK_MS = 250;
    private static final int READS_IN_FLIGHT = 100;

    /** One leader epoch of a partition, in which this broker may have been replaced. */
    private static final class Leadership {
        final PartitionId partition;
        final String path;
        final int leaderEpoch;
        volatile boolean open;
        boolean deletedOrDenied;
        volatile Optional<PartitionState> stored = Optional.empty();

        Leadership(PartitionId partition, int leaderEpoch, boolean open) {
            this.partition = partition;
            this.path = PartitionStateZnode.path(partition);
            this.leaderEpoch = leaderEpoch;
            this.open = open;
        }
    }

    private final ZkSession session;
    private final int brokerId;
    private final Supplier<Map<PartitionId, Integer>> leaderEpochs;
    private final Watcher watcher = this::changed;
    private final Map<PartitionId, Leadership> doubted = new ConcurrentSkipListMap<>();

    /** The paths of the doubted states that have not changed since their last read began. */
    private final Set<String> watched = new HashSet<>();

    private volatile boolean suspected;
    private Replaceability replaceability = Replaceability.UNKNOWN;
    private boolean unregistered;
    private long closedMs;
    private boolean reading;
    private boolean checkPending;

    /**
     * The caller adds the fence as a listener to the session and to the registrar.
     *
     * @param leaderEpochs provides the partitions that the broker leads, and must not block
     */
    public WriteFence(ZkSession session, int brokerId, Supplier<Map<PartitionId, Integer>> leaderEpochs) {
        this.session = session;
        this.brokerId = brokerId;
        this.leaderEpochs = leaderEpochs;
    }

    /**
     * Whether the broker may accept writes for a partition that it leads.
     *
     * @param isr the largest ISR that may be in force
     */
    public boolean allowsWrites(PartitionId partition, int leaderEpoch, Set<Integer> isr) {
        Leadership led = doubted.get(partition);
        boolean isDoubted = led != null && led.leaderEpoch == leaderEpoch;
        return (isDoubted ? led.open : !suspected) || isr.size() == 1;
    }

    /**
     * Whether another broker may take over, or has taken over, a partition that this broker leads. That is so if the
     * fence has read of another leader. It is also so if the other members of the ISR reach the minimum, unless the
     * fence has opened the partition again. A fence that never closed has found nothing, since a controller that
     * decides alone leaves no report.
     *
     * @param isr the largest ISR that may be in force
     */
    public boolean mayBeTakenOver(PartitionId partition, int leaderEpoch, Set<Integer> isr, int minIsr) {
        Leadership led = doubted.get(partition);
        boolean isDoubted = led != null && led.leaderEpoch == leaderEpoch;
        boolean isKept = isDoubted && led.open;
        return (isDoubted && isReplaced(led)) || (isr.size() > minIsr && !isKept);
    }

    private boolean isReplaced(Leadership led) {
        return led.stored.filter(state -> state.leader() != brokerId).isPresent();
    }

    /** The reports against this broker, the controller or the live brokers have changed. */
    public void replaceabilityChanged(Replaceability now) {
        replaceability = now;
        boolean wasSuspected = suspected;
        boolean reported = now.reported() && (wasSuspected || now.controller() == ControllerKind.OTHER_REGENT_NODE);
        suspected = (unregistered || reported) && now.controller() != ControllerKind.KAFKA;
        if (suspected && !wasSuspected) {
            LOG.warn(
                    "{}; it rejects writes to each partition with another in-sync replica until it has read in ZooKeeper"
                            + " that it is still the leader",
                    unregistered
                            ? "This broker has lost its registration"
                            : "Other nodes report this broker as silent");
            closedMs = session.thread().nowMs();
            doubted.clear();
            watched.clear();
        }
        check();
    }

    @Override
    public void lost() {
        unregistered = true;
        replaceabilityChanged(replaceability);
    }

    @Override
    public void registered(long epoch) {
        unregistered = false;
        replaceabilityChanged(replaceability);
    }

    @Override
    public void began(ZkHandle handle) {
        reconnected(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        watched.clear();
        check();
    }

    private void changed(WatchedEvent event) {
        session.thread().execute(() -> {
            if (watched.remove(event.getPath()) && !reading) {
                check();
            }
        });
    }

    /** Opens and closes partitions, and reads the states that are due. Repeats itself while anything waits. */
    private void check() {
        if (!suspected && doubted.isEmpty()) {
            return;
        }
        long waitedMs = session.thread().nowMs() - closedMs;
        followRoles(waitedMs);
        doubted.values().forEach(led -> led.open = isOpen(led, waitedMs));
        List<Leadership> unread = doubted.values().stream()
                .filter(led -> !watched.contains(led.path))
                .toList();
        if (!unread.isEmpty() && !reading && waitedMs >= COMMIT_WAIT_MS && session.isConnected()) {
            read(session.handle().orElseThrow(), unread);
        }
        if (!checkPending && (suspected || reading || !unread.isEmpty())) {
            checkPending = true;
            session.thread().schedule(CHECK_MS, () -> {
                checkPending = false;
                check();
            });
        }
    }

    /** A role that arrives just after a suspicion may have been sent before it, so its state is watched too. */
    private void followRoles(long waitedMs) {
        Map<PartitionId, Integer> epochs = leaderEpochs.get();
        for (Leadership led : List.copyOf(doubted.values())) {
            if (epochs.getOrDefault(led.partition, -1) != led.leaderEpoch) {
                doubted.remove(led.partition);
                watched.remove(led.path);
            }
        }
        epochs.forEach((partition, epoch) -> {
            if ((suspected || waitedMs < COMMIT_WAIT_MS) && !doubted.containsKey(partition)) {
                doubted.put(partition, new Leadership(partition, epoch, !suspected));
            }
        });
    }

    private boolean isOpen(Leadership led, long waitedMs) {
        if (isReplaced(led) || (suspected && (unregistered || led.deletedOrDenied || !session.isConnected()))) {
            return false;
        }
        boolean awaitsSuccessor = suspected
                && waitedMs < SUCCESSOR_WAIT_MS
                && led.stored
                        .filter(state -> state.isr().stream().anyMatch(replaceability.otherLiveBrokers()::contains))
                        .isPresent();
        return led.open || (!reading && watched.contains(led.path) && !awaitsSuccessor);
    }

    private void read(ZkHandle handle, List<Leadership> unread) {
        reading = true;
        unread.forEach(led -> watched.add(led.path));
        Calls.then(
                handle.sync(TopicZnode.PARENT)
                        .thenCompose(synced -> Calls.pipeline(unread, READS_IN_FLIGHT, led -> read(handle, led))),
                done -> {
                    reading = false;
                    check();
                },
                failure -> {
                    LOG.debug("Cannot read whether this broker still leads; retrying: {}", failure.getMessage());
                    reading = false;
                    unread.forEach(led -> watched.remove(led.path));
                });
    }

    private CompletableFuture<Void> read(ZkHandle handle, Leadership led) {
        return handle.readAndWatch(List.of(led.path), watcher)
                .exceptionallyCompose(thrown -> {
                    if (!ZkFailure.of(thrown).is(Code.NOAUTH)) {
                        return CompletableFuture.failedFuture(thrown);
                    }
                    LOG.warn("This broker may not read {}, so it rejects writes there while it is suspected", led.path);
                    return CompletableFuture.completedFuture(List.of(Optional.empty()));
                })
                .thenAccept(found -> {
                    led.deletedOrDenied = found.getFirst().isEmpty();
                    led.stored = found.getFirst().flatMap(znode -> decode(led, znode));
                });
    }

    /** Controllers leave a state alone that cannot be parsed, so the last one still holds. */
    private static Optional<PartitionState> decode(Leadership led, Znode znode) {
        try {
            return Optional.of(PartitionStateZnode.decode(led.partition, znode.data(), znode.version()));
        } catch (BadZnodeException e) {
            return led.stored;
        }
    }
}
