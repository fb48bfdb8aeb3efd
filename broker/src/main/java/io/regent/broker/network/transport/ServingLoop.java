package io.regent.broker.network.transport;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.regent.common.Blocking;
import io.regent.common.BusyTime;
import io.regent.common.EssentialThreads;
import io.regent.common.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that also runs short jobs, such as a small Produce, to save the switch to a handler thread. Each turn
 * reads the ready sockets, runs the queued tasks and jobs, and flushes the connections.
 *
 * <p>Any job may block on a disk. The loop therefore has two threads: its own thread, and a stand-in that serves the
 * connections while a job blocks. {@link LoopOwnership} tracks these states:
 *
 * <ul>
 *   <li><b>Owned</b>. The loop's thread owns the loop and runs turns. Starting a job leads to Released.
 *   <li><b>Released</b>. The loop's thread runs the job, and no thread owns the loop. The end of the job leads back to
 *       Owned. Handed over follows instead if the job calls {@link Blocking#begins}, or if the stand-in sees the same
 *       job before and after a full {@link #WATCH_NS}, which takes one to two such intervals.
 *   <li><b>Handed over</b>. The stand-in owns the loop and runs turns. The end of the job leads to Returning.
 *   <li><b>Returning</b>. The loop's thread wakes the stand-in and waits. The stand-in finishes its turn and releases
 *       the loop, which leads to Owned.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>At most one thread owns the loop, and {@link #inEventLoop(Thread)} is true only for that thread. Each change of
 *       owner is a happens-before edge, so state that is confined to the loop needs no lock.
 *   <li>A job never owns the loop. Like code on any other thread, it reaches a connection by submitting a task.
 *   <li>The end of a job and a handover race on one compare-and-set, so exactly one of them wins.
 *   <li>The stand-in runs no jobs, so a blocked job cannot stall it.
 *   <li>Each job is either run here or passed to {@link Job#runElsewhere}, exactly once. A job is passed on if the
 *       stand-in owns the loop, the job has waited for {@link #MAX_WAIT_NS}, or the loop is shutting down.
 *   <li>Every turn ends with a flush, and the loop does not wait for sockets while jobs or flushes are pending.
 * </ul>
 *
 * <p>Woken fetches come last in a turn, so that one response carries all appends. A job hands the loop over before a
 * roll, a flush or a read of old data.
 */
public final class ServingLoop extends SingleThreadIoEventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ServingLoop.class);

    /** How often the stand-in checks for a blocked job. Each check costs a wake-up while jobs run. */
    static final long WATCH_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * How long a job may wait before it goes to another thread, since one thread is evidently not enough. This limit
     * also bounds the time between two reads of the sockets.
     */
    static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A long turn flushes at this interval, so that clients can work while it lasts. */
    private static final long FLUSH_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /** Work that is cheaper on this thread than on another. Exactly one of its methods is called. */
    public interface Job {

        /** Does the work. The calling thread does not own the loop meanwhile. */
        void runHere();

        /** Passes the work to another thread. Called on the loop; must not block. */
        void runElsewhere();
    }

    private record Queued(Job job, long sinceNs) {}

    // Only the thread that owns the loop uses these queues.
    private final Queue<Queued> jobs = new ArrayDeque<>();
    private final Queue<Runnable> flushes = new ArrayDeque<>();

    private final LoopOwnership ownership = new LoopOwnership();

    private final long maxWaitNs;
    private Thread thread;
    private final Thread standIn;
    private volatile boolean standInSleeps;

    /** Makes the threads of loops. */
    public static final class Threads extends DefaultThreadFactory {
        public Threads(String name) {
            super(name, true);
        }

        @Override
        protected Thread newThread(Runnable task, String name) {
            return new LoopThread(threadGroup, task, name);
        }
    }

    private static final class LoopThread extends FastThreadLocalThread implements Blocking.Replaceable {
        private final BusyTime work = new BusyTime();
        private ServingLoop loop;

        LoopThread(ThreadGroup group, Runnable task, String name) {
            super(group, task, name);
        }

        @Override
        public void replace() {
            loop.handOver();
        }
    }

    /** @param threads must get its threads from {@link Threads} */
    public ServingLoop(ThreadFactory threads, ThreadFactory standIns, IoHandlerFactory io) {
        this(threads, standIns, io, MAX_WAIT_NS);
    }

    /** @param maxWaitNs a job that has waited this long runs elsewhere */
    ServingLoop(ThreadFactory threads, ThreadFactory standIns, IoHandlerFactory io, long maxWaitNs) {
        super(null, threads, io);
        this.maxWaitNs = maxWaitNs;
        this.standIn = standIns.newThread(this::watch);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return ownership.isOwner(thread);
    }

    /** The loop's own thread and its stand-in. On the loop only. */
    public List<Thread> threads() {
        return List.of(thread, standIn);
    }

    /**
     * How long a thread from {@link Threads} has spent on tasks, jobs and flushes, including their waits. Any thread
     * may call it.
     */
    public static long workNs(Thread thread) {
        return ((LoopThread) thread).work.totalNs(System.nanoTime());
    }

    /** Whether a job would probably run here. On the loop only. */
    public boolean takesJobs() {
        return !ownership.isOwner(standIn) && !isShuttingDown();
    }

    /**
     * Queues a job, or passes it to another thread if the loop takes no jobs now. Only the loop's owner may call this.
     */
    public void add(Job job) {
        assert Invariant.holds(inEventLoop(), "Only the owner of a loop queues its jobs");
        if (takesJobs()) {
            jobs.add(new Queued(job, System.nanoTime()));
        } else {
            job.runElsewhere();
        }
    }

    /** Runs the flush at the end of the turn, before the loop waits. On the loop only. */
    public void flushLater(Runnable flush) {
        assert Invariant.holds(inEventLoop(), "Only the owner of a loop queues its flushes");
        flushes.add(flush);
    }

    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || !jobs.isEmpty() || !flushes.isEmpty();
    }

    @Override
    protected void run() {
        thread = Thread.currentThread();
        ((LoopThread) thread).loop = this;
        BusyTime work = ((LoopThread) thread).work;
        ownership.acquire();
        ioHandler().initialize();
        standIn.start();
        var _ = terminationFuture().addListener(ended -> LockSupport.unpark(standIn));
        do {
            runIo();
            work.begin(System.nanoTime());
            finishTurn();
            work.end(System.nanoTime());
        } while (!confirmShutdown());
        // The shutdown may have begun after the last turn had looked at its jobs.
        jobs.forEach(left -> left.job().runElsewhere());
    }

    private void finishTurn() {
        if (isShuttingDown()) {
            ioHandler().prepareToDestroy();
        }
        runAllTasks(MAX_WAIT_NS);
        long startNs = System.nanoTime();
        long flushedNs = startNs;
        // Once the turn has used up its time, it runs no more jobs, but still passes jobs on to other threads.
        for (long nowNs = startNs;
                !jobs.isEmpty() && (nowNs - startNs < MAX_WAIT_NS || !runsHere(jobs.peek(), nowNs));
                nowNs = System.nanoTime()) {
            Queued next = jobs.remove();
            if (runsHere(next, nowNs)) {
                runWithoutLoop(next.job());
            } else {
                next.job().runElsewhere();
            }
            boolean isFlushDue = nowNs - flushedNs >= FLUSH_NS;
            if (jobs.isEmpty() || isFlushDue) {
                // These tasks deliver the jobs' responses, and may add jobs: a connection's next request, or a fetch
                // that was woken.
                runAllTasks(MAX_WAIT_NS);
            }
            if (isFlushDue) {
                flush();
                flushedNs = nowNs;
            }
        }
        flush();
    }

    private boolean runsHere(Queued queued, long nowNs) {
        return takesJobs() && nowNs - queued.sinceNs() < maxWaitNs;
    }

    private void flush() {
        assert Invariant.holds(inEventLoop(), "Only the owner of a loop flushes its connections");
        for (Runnable next = flushes.poll(); next != null; next = flushes.poll()) {
            safeExecute(next);
        }
    }

    private void runWithoutLoop(Job job) {
        assert Invariant.holds(Thread.currentThread().equals(thread), "The stand-in of a loop runs no jobs");
        ownership.beginJob();
        assert Invariant.holds(!inEventLoop(), "A job never owns its loop");
        if (standInSleeps) {
            standInSleeps = false;
            LockSupport.unpark(standIn);
        }
        try {
            job.runHere();
        } catch (Throwable e) {
            LOG.error("Unexpected error while handling a request", e);
        } finally {
            ownership.endJob(this::wakeStandIn);
        }
    }

    /** Wakes the stand-in with an empty task, since a plain wake-up is lost if the stand-in is not waiting yet. */
    private void wakeStandIn() {
        execute(() -> {});
    }

    /** Hands the loop to the stand-in. Called by the loop's thread; has no effect outside a job. */
    private void handOver() {
        if (ownership.handOver(ownership.state())) {
            LockSupport.unpark(standIn);
        }
    }

    /** The stand-in's thread. It sleeps while no job runs. */
    private void watch() {
        while (!isTerminated()) {
            long before = ownership.state();
            if (before == LoopOwnership.HANDED_OVER) {
                ownership.standIn(this::turnOfStandIn);
                continue;
            }
            long deadlineNs = System.nanoTime() + WATCH_NS;
            LockSupport.parkNanos(WATCH_NS);
            if (before > 0 && System.nanoTime() - deadlineNs >= 0) {
                ownership.handOver(before);
            } else if (before <= 0 && ownership.state() == before) {
                sleepUntilNextJob(before);
            }
        }
    }

    private void sleepUntilNextJob(long last) {
        standInSleeps = true;
        if (ownership.state() == last && !isTerminated()) {
            LockSupport.park();
        }
    }

    private void turnOfStandIn() {
        try {
            runIo();
            finishTurn();
        } catch (Throwable e) {
            // The stand-in must survive, or the loop's thread would wait forever to get the loop back.
            EssentialThreads.taskFailed(e);
            LOG.error("Unexpected error in a network thread", e);
        }
    }
}
