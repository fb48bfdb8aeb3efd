package io.regent.cli.records;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;

/**
 * Notices that the reader of a pipe has gone, without writing to it. The JDK cannot poll standard output, but Netty's
 * epoll can.
 */
final class ReaderWatch implements EpollIoHandle {
    private static final int STANDARD_OUTPUT = 1;

    private final FileDescriptor descriptor = new FileDescriptor(STANDARD_OUTPUT);
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private ReaderWatch() {}

    /** Never completes for a regular file, or on a system without epoll. There the next write finds out. */
    static CompletableFuture<Void> ofStandardOutput() {
        ReaderWatch watch = new ReaderWatch();
        // Loading the native library must not delay records.
        Thread.ofPlatform().daemon().name("reader-watch-start").start(watch::register);
        return watch.gone;
    }

    private void register() {
        if (Epoll.isAvailable()) {
            IoEventLoop loop = new SingleThreadIoEventLoop(
                    null, new DefaultThreadFactory("reader-watch", true), EpollIoHandler.newFactory());
            IoRegistration registration =
                    loop.register(this).syncUninterruptibly().getNow();
            // Epoll refuses a regular file. The task's future keeps that error, which needs no handling.
            var _ = loop.submit(() -> registration.submit(EpollIoOps.EPOLLERR));
        }
    }

    @Override
    public FileDescriptor fd() {
        return descriptor;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
        registration.cancel();
        gone.complete(null);
    }

    @Override
    public void close() {
        // The descriptor belongs to the command's output.
    }
}
