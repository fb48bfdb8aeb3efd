package io.regent.broker.replica;

import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timer whose clock survives an {@link Error}. The thread that advances a plain timer ends at the first one, and no
 * timeout or retry comes after that. It is as thread-safe as the timer that it wraps.
 */
final class ErrorProofTimer implements Timer {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorProofTimer.class);

    private final Timer timer;

    ErrorProofTimer(Timer timer) {
        this.timer = timer;
    }

    @Override
    public void add(TimerTask task) {
        timer.add(task);
    }

    @Override
    public boolean advanceClock(long timeoutMs) throws InterruptedException {
        try {
            return timer.advanceClock(timeoutMs);
        } catch (RuntimeException | Error e) {
            LOG.error("The timer for delayed requests hit an error; it keeps running", e);
            return false;
        }
    }

    @Override
    public int size() {
        return timer.size();
    }

    @Override
    public void close() throws Exception {
        timer.close();
    }
}
