package io.regent.lab.bench.broker;

import io.regent.metadata.PartitionState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The partition states that one broker has received: the last leader and leader epoch of each partition, separately for
 * LeaderAndIsr and UpdateMetadata.
 *
 * <p>Any thread. States are kept when the broker registers again.
 */
public final class ReceivedStates {
    /** The leader of a partition whose state never arrived. */
    static final int NEVER_RECEIVED = Integer.MIN_VALUE;

    /** The states received by one kind of request. */
    private static final class StatesByRequest {
        private final int[] leaders;
        private final int[] leaderEpochs;
        private ExpectedStates expected;

        StatesByRequest(int capacity) {
            leaders = new int[capacity];
            leaderEpochs = new int[capacity];
            Arrays.fill(leaders, NEVER_RECEIVED);
        }
    }

    private final Map<StateRequest, StatesByRequest> byRequest = new EnumMap<>(StateRequest.class);
    private int highestControllerEpoch;
    private int awaitedControllerEpoch;
    private CompletableFuture<Long> controllerReceived = new CompletableFuture<>();
    private long lastRequestNanos = System.nanoTime();

    ReceivedStates(int capacity) {
        for (StateRequest request : StateRequest.values()) {
            byRequest.put(request, new StatesByRequest(capacity));
        }
    }

    /** Expects states with a leader for these partitions by this kind of request, instead of those expected before. */
    public synchronized ExpectedStates expect(
            StateRequest request, BitSet partitions, int minControllerEpoch, int[] minLeaderEpochs) {
        ExpectedStates expected = new ExpectedStates((BitSet) partitions.clone(), minControllerEpoch, minLeaderEpochs);
        byRequest.get(request).expected = expected;
        return expected;
    }

    /**
     * The time of the first UpdateMetadata request, whatever its contents, with this controller epoch or a later one.
     */
    public synchronized CompletableFuture<Long> awaitController(int minControllerEpoch) {
        awaitedControllerEpoch = minControllerEpoch;
        controllerReceived = new CompletableFuture<>();
        return controllerReceived;
    }

    /**
     * Checks a request's header; false when this broker has already received a request with a higher controller epoch.
     */
    synchronized boolean begin(StateRequest request, int controllerEpoch, long atNanos) {
        lastRequestNanos = atNanos;
        if (controllerEpoch < highestControllerEpoch) {
            return false;
        }
        highestControllerEpoch = controllerEpoch;
        if (request == StateRequest.UPDATE_METADATA && controllerEpoch >= awaitedControllerEpoch) {
            controllerReceived.complete(atNanos);
        }
        return true;
    }

    /**
     * The receiver for the states of one request.
     *
     * @param atNanos when the request had arrived completely
     */
    StateReceiver receiver(StateRequest request, int controllerEpoch, long atNanos) {
        StatesByRequest page = byRequest.get(request);
        return (partition, leader, leaderEpoch) -> {
            synchronized (this) {
                page.leaders[partition] = leader;
                page.leaderEpochs[partition] = leaderEpoch;
                if (page.expected != null && leader != PartitionState.NO_LEADER) {
                    page.expected.received(partition, controllerEpoch, leaderEpoch, atNanos);
                }
            }
        };
    }

    /** The last received leader, or {@link #NEVER_RECEIVED}. */
    public synchronized int leader(StateRequest request, int partition) {
        return byRequest.get(request).leaders[partition];
    }

    /** The last received leader epoch; undefined when no state was received. */
    public synchronized int leaderEpoch(StateRequest request, int partition) {
        return byRequest.get(request).leaderEpochs[partition];
    }

    /** The highest controller epoch of all requests. */
    public synchronized int controllerEpoch() {
        return highestControllerEpoch;
    }

    /** The time of the last request, on {@link System#nanoTime()}. */
    public synchronized long lastRequestNanos() {
        return lastRequestNanos;
    }
}
