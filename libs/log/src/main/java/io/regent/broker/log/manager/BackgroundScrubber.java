package io.regent.broker.log.manager;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.common.WakeUp;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.utils.Time;

/**
 * Gives each log directory a thread for its {@link DirectoryScrubber}. The threads are never interrupted, because that
 * would close the segment that they read. Any thread may call it.
 */
public final class BackgroundScrubber implements AutoCloseable {
    public static final long DEFAULT_BYTES_PER_SECOND = 1L << 20;

    /** A stalled disk must not hold up a shutdown. A scan that outlasts it changes no closed log. */
    private static final Duration STOP_TIME = Duration.ofSeconds(1);

    private record Worker(DirectoryScrubber scan, WakeUp wakeUp, Thread thread) {}

    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile DirectoryScrubber.Rate rate = new DirectoryScrubber.Rate(DEFAULT_BYTES_PER_SECOND, 0);

    /** Sets the rate for each directory. After {@link #start}, a new value begins a pass, and 0 stops it. */
    public synchronized void setRate(long bytesPerSecond) {
        if (bytesPerSecond != rate.bytesPerSecond()) {
            rate = new DirectoryScrubber.Rate(bytesPerSecond, rate.number() + 1);
            workers.forEach(worker -> worker.wakeUp().signal());
        }
    }

    /** Starts the threads, once the manager has opened its logs. */
    public synchronized void start(LogManager logs) {
        for (String dir : new TreeSet<>(logs.liveLogDirs())) {
            WakeUp wakeUp = new WakeUp();
            DirectoryScrubber scan =
                    new DirectoryScrubber(logs, dir, Time.SYSTEM, () -> rate, pauseMs -> pause(wakeUp, pauseMs));
            logs.addDamageListener(partition -> {
                scan.lookForRequests();
                wakeUp.signal();
            });
            workers.add(new Worker(
                    scan,
                    wakeUp,
                    Thread.ofPlatform()
                            .daemon()
                            .name("log-scan-" + workers.size())
                            .start(scan)));
        }
    }

    private static void pause(WakeUp wakeUp, long pauseMs) {
        try {
            wakeUp.await(pauseMs);
        } catch (InterruptedException e) {
            // The flag stays cleared, or the next read would close a segment. Only close() ends the thread.
        }
    }

    @Override
    public void close() {
        for (Worker worker : workers) {
            worker.scan().stop();
            worker.wakeUp().signal();
        }
        workers.forEach(worker -> Uninterruptibles.joinUninterruptibly(worker.thread(), STOP_TIME));
    }
}
