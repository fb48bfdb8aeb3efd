package io.regent.local.cluster;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file lock, so that only one command at a time changes a cluster. The system releases it when the process ends.
 *
 * <p>One thread. Does not wait: a second command fails at once.
 */
public final class ClusterLock implements AutoCloseable {
    private final FileChannel channel;

    private ClusterLock(FileChannel channel) {
        this.channel = channel;
    }

    public static ClusterLock take(ClusterFiles files) {
        Path file = files.lock();
        try {
            Files.createDirectories(files.directory());
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = channel.tryLock();
            if (lock == null) {
                channel.close();
                throw new CommandFailure("another cluster command is running in " + files.directory());
            }
            return new ClusterLock(channel);
        } catch (IOException e) {
            throw new CommandFailure("cannot use the directory " + files.directory() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new CommandFailure("cannot release the cluster's lock: " + e.getMessage(), e);
        }
    }
}
