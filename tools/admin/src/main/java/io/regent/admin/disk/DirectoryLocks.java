package io.regent.admin.disk;

import com.google.common.io.Closer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.server.util.FileLock;

/** The locks that a broker takes on its directories, so that none starts while they are changed. One thread. */
public final class DirectoryLocks implements AutoCloseable {
    public static final String FILE_NAME = ".lock";

    private final Closer held = Closer.create();
    private final List<Path> found = new ArrayList<>();

    /**
     * Skips directories that are missing or not writable, which other checks report. A lock file that is created here
     * is deleted again.
     */
    public void take(List<Path> directories, Consumer<Path> onInUse) throws IOException {
        for (Path directory : directories.stream()
                .filter(Files::isDirectory)
                .filter(Files::isWritable)
                .toList()) {
            File file = directory.resolve(FILE_NAME).toFile();
            boolean existed = file.exists();
            FileLock lock = new FileLock(file);
            held.register(lock::unlockAndClose);
            if (!lock.tryLock()) {
                onInUse.accept(directory);
            } else if (existed) {
                found.add(file.toPath());
            } else {
                deleteOnClose(file.toPath());
            }
        }
    }

    /**
     * Makes {@link #close} also delete the lock files that existed before, as Kafka does when it stops. An interrupted
     * step may have left them, and if root ran that step, the broker could not open them.
     */
    public void deleteAllOnClose() {
        found.forEach(this::deleteOnClose);
    }

    private void deleteOnClose(Path file) {
        held.register(() -> Files.deleteIfExists(file));
    }

    @Override
    public void close() throws IOException {
        held.close();
    }
}
