package io.regent.controller.link;

import io.regent.controller.transport.Body;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Has the JVM's just-in-time compilers compile what a takeover runs, on a node that may become the controller and is not:
 * interpreted, a first takeover takes several times as long as any later one.
 *
 * <p>Each node simulates takeovers of a small cluster when it has just started, which takes about a second of one core, and of a
 * large one when the real cluster is large: HotSpot's second compiler takes its time for code that goes through many partitions,
 * and in a takeover nobody could write in that time. Started and closed by any thread, it works on one of its own, one short run at
 * a time.
 */
public final class JitWarmUp implements AutoCloseable {

    /** HotSpot's first compiler takes a method when it has been called 200 times; most are called once a partition. */
    private static final int SMALL_RUNS = 220;

    private static final SimulatedTakeover.Cluster SMALL = new SimulatedTakeover.Cluster(3, 2, 30);

    /** Before each run, so that neither a start on few cores nor a takeover that comes meanwhile is held up. */
    private static final long PAUSE_MS = 4;

    /** Below that, what the second compiler gains is less than what it costs. */
    static final int LARGE = 2_000;

    /** More runs with more partitions compile nothing more. */
    private static final int LARGE_RUNS = 8;

    private static final int LARGEST_TOPICS = 200;
    private static final int PARTITIONS_A_TOPIC = 50;
    private static final int LARGE_BROKERS = 5;

    /** A broker that has just started joins its ISRs, and writes wait for its first fetches. */
    private static final long START_DELAY_MS = 1_000;

    private static final long LOOK_MS = 200;

    private final SimulatedTakeover takeover;
    private final Runnable connect;
    private final BooleanSupplier isIdle;
    private final IntSupplier partitions;
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * @param connect opens and closes a connection as the controller does
     * @param isIdle whether the node has nothing better to do: another node is the controller, and none has just died
     * @param partitions how many the cluster has, as far as this node has read it; 0 while it has not read all
     */
    public JitWarmUp(SimulatedTakeover takeover, Runnable connect, BooleanSupplier isIdle, IntSupplier partitions) {
        this.takeover = takeover;
        this.connect = connect;
        this.isIdle = isIdle;
        this.partitions = partitions;
    }

    /** Begins, and returns at once. */
    public void start() {
        Thread.ofPlatform().daemon().name("jit-warm-up").start(this::warmUp);
    }

    private void warmUp() {
        try {
            if (!closed.await(START_DELAY_MS, TimeUnit.MILLISECONDS) && awaitIdle(0)) {
                connect.run();
                simulate(SMALL, SMALL_RUNS, 0);
            }
            if (awaitIdle(LARGE)) {
                simulate(large(), LARGE_RUNS, LARGE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the node is idle and knows of so many partitions; false when it was closed meanwhile. */
    private boolean awaitIdle(int atLeast) throws InterruptedException {
        while (!isIdle.getAsBoolean() || partitions.getAsInt() < atLeast) {
            if (closed.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }

    /** Pauses, and for as long as the node has better things to do; false when it was closed meanwhile. */
    private boolean pauses(int atLeast) throws InterruptedException {
        return !closed.await(PAUSE_MS, TimeUnit.MILLISECONDS) && awaitIdle(atLeast);
    }

    private SimulatedTakeover.Cluster large() {
        int topics = Math.min(LARGEST_TOPICS, Math.max(LARGE, partitions.getAsInt()) / PARTITIONS_A_TOPIC);
        return new SimulatedTakeover.Cluster(LARGE_BROKERS, topics, PARTITIONS_A_TOPIC);
    }

    private void simulate(SimulatedTakeover.Cluster cluster, int runs, int atLeast) throws InterruptedException {
        for (int done = 0; done < runs && pauses(atLeast); done++) {
            takeover.run(cluster, done + 1, Body::parse);
        }
    }

    /** Ends it soon, if it has not ended. */
    @Override
    public void close() {
        closed.countDown();
    }
}
