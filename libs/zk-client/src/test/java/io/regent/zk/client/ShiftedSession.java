package io.regent.zk.client;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A real session whose clock the test advances. */
public record ShiftedSession(ZkSession real, AtomicLong passedMs) implements ZkSession {
    @Override
    public void addListener(Listener listener) {
        real.addListener(listener);
    }

    @Override
    public void removeListener(Listener listener) {
        real.removeListener(listener);
    }

    @Override
    public Optional<ZkHandle> handle() {
        return real.handle();
    }

    @Override
    public boolean isConnected() {
        return real.isConnected();
    }

    @Override
    public SessionThread thread() {
        return new SessionThread() {
            @Override
            public void execute(Runnable task) {
                real.thread().execute(task);
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
                real.thread().schedule(delayMs, task);
            }

            @Override
            public long nowMs() {
                return real.thread().nowMs() + passedMs.get();
            }

            @Override
            public long timeOfDayMs() {
                return real.thread().timeOfDayMs();
            }
        };
    }

    @Override
    public ZkSettings settings() {
        return real.settings();
    }
}
