package io.regent.broker.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A thread as Linux sees it. Java calls a thread runnable also while it waits for a disk, but the kernel does not. Any
 * thread may ask.
 */
public final class KernelThread implements PendingWrites.Writer {
    private static final ThreadLocal<KernelThread> CURRENT = ThreadLocal.withInitial(KernelThread::find);

    /** The file with the thread's state, or empty on other systems. */
    private final Optional<Path> stat;

    private KernelThread(Optional<Path> stat) {
        this.stat = stat;
    }

    public static KernelThread current() {
        return CURRENT.get();
    }

    private static KernelThread find() {
        try {
            return new KernelThread(
                    Optional.of(Path.of("/proc/thread-self/stat").toRealPath()));
        } catch (IOException noProc) {
            return new KernelThread(Optional.empty());
        }
    }

    @Override
    public boolean isRunnable() {
        if (stat.isEmpty()) {
            return false;
        }
        try {
            // The state follows the name, which may itself contain parentheses.
            String line = Files.readString(stat.get(), StandardCharsets.ISO_8859_1);
            return line.startsWith(") R", line.lastIndexOf(')'));
        } catch (IOException ended) {
            return false;
        }
    }
}
