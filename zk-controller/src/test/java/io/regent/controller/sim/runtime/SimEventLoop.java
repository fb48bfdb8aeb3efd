package io.regent.controller.sim.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Netty's event loop on virtual time. It has no sockets, and it pauses and ends with its process. */
public final class SimEventLoop extends AbstractScheduledEventExecutor implements EventLoop {
    private final SimProcess process;
    private final SimThread thread;
    private final Consumer<RuntimeException> onFailure;
    private final Ticker ticker = new VirtualTicker();

    /** When the scheduled tasks are looked at next. */
    private long alarmMs = Long.MAX_VALUE;

    public SimEventLoop(SimProcess process, Consumer<RuntimeException> onFailure) {
        this.process = process;
        this.thread = new SimThread(process, onFailure);
        this.onFailure = onFailure;
    }

    private final class VirtualTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return thread.nowNanos();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return scheduled(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return scheduled(super.scheduleWithFixedDelay(task, first, delay, unit));
    }

    private ScheduledFuture<?> scheduled(ScheduledFuture<?> task) {
        var _ = task.addListener(done -> {
            if (!done.isCancelled() && !done.isSuccess()) {
                onFailure.accept(new IllegalStateException(done.cause()));
            }
        });
        setAlarm();
        return task;
    }

    private void setAlarm() {
        long delayNanos = nextScheduledTaskNano();
        long dueMs = thread.nowMs() + TimeUnit.NANOSECONDS.toMillis(delayNanos);
        if (delayNanos >= 0 && dueMs < alarmMs) {
            alarmMs = dueMs;
            process.after(dueMs - thread.nowMs(), () -> runDueTasks(dueMs));
        }
    }

    private void runDueTasks(long dueMs) {
        if (dueMs == alarmMs) {
            for (Runnable task = pollScheduledTask(); task != null; task = pollScheduledTask()) {
                task.run();
            }
            alarmMs = Long.MAX_VALUE;
            setAlarm();
        }
    }

    @Override
    public boolean inEventLoop(Thread any) {
        return true;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return newPromise();
    }

    @Override
    public boolean isShuttingDown() {
        return process.isDead();
    }

    @Override
    public boolean isShutdown() {
        return process.isDead();
    }

    @Override
    public boolean isTerminated() {
        return process.isDead();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture register(Channel channel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        throw new UnsupportedOperationException();
    }
}
