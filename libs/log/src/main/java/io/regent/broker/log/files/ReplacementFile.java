package io.regent.broker.log.files;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * Writes a file beside one of a segment, whose place it may then take. Until then it has the suffix of deleted files,
 * so that any broker removes it after a crash. Used by one thread.
 */
public final class ReplacementFile implements Closeable {
    private static final AtomicLong NUMBERS = new AtomicLong();

    public final Path path;
    public final DataOutputStream out;
    private final Path target;
    private final FileChannel channel;

    public ReplacementFile(File replaced) throws IOException {
        target = replaced.toPath();
        path = Path.of(replaced + ".new" + NUMBERS.incrementAndGet() + LogFileUtils.DELETED_FILE_SUFFIX);
        channel = FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.READ);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    }

    /** Appends bytes past {@link #out}, which must not be used as well. */
    public void append(ByteBuffer bytes) throws IOException {
        Utils.writeFully(channel, bytes);
    }

    public ByteBuffer read(long position, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        Utils.readFully(channel, bytes, position);
        return bytes.flip();
    }

    /** Forces the content to the disk. It fails if the log's directory has been renamed, as the installation would. */
    public void flush() throws IOException {
        out.flush();
        channel.force(true);
        if (Files.notExists(path)) {
            throw new NoSuchFileException(path.toString());
        }
    }

    public void install() throws IOException {
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Removes the file, unless it has been installed. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(path);
    }
}
