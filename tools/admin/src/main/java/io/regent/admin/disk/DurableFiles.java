package io.regent.admin.disk;

import io.regent.admin.common.CommandFailure;
import io.regent.common.AtomicFiles;
import io.regent.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** Changes files so that a crash or a power cut leaves either the old or the new state. Stateless. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces a file by one that only the current user can read. */
    public static void write(Path file, byte[] content) throws IOException {
        replace(file, content, PrivateFiles::create);
    }

    /** Likewise, but what root writes goes to the owner of the model, since Kafka seldom runs as root. */
    public static void write(Path file, byte[] content, Path model) throws IOException {
        replace(file, content, next -> handOver(PrivateFiles.create(next), model));
    }

    /** Replaces a file that holds no secret, and keeps its owner and permissions. */
    public static void rewrite(Path file, byte[] content) throws IOException {
        replace(file, content, next -> Files.copy(file, next, StandardCopyOption.COPY_ATTRIBUTES));
    }

    /** @param creation creates the unfinished file with its owner and permissions */
    private static void replace(Path file, byte[] content, AtomicFiles.Content creation) throws IOException {
        AtomicFiles.replace(file, unfinished(file).getFileName().toString(), next -> {
            Files.deleteIfExists(next);
            creation.writeTo(next);
            Files.write(next, content, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS);
            Utils.flushFileIfExists(next);
        });
        Utils.flushDir(parent(file));
    }

    /** Leaves a directory that exists as it is. */
    public static void createDirectory(Path directory, Path model) throws IOException {
        if (!Files.isDirectory(directory)) {
            handOver(Files.createDirectories(directory), model);
            Utils.flushDir(parent(directory));
        }
    }

    private static void handOver(Path created, Path model) throws IOException {
        if (Files.getOwner(created).getName().equals("root")) {
            Files.setOwner(created, Files.getOwner(model));
        }
    }

    /** Deletes a file or an empty directory if it exists, and what an interrupted write has left of it. */
    public static void delete(Path file) throws IOException {
        Files.deleteIfExists(unfinished(file));
        if (Files.deleteIfExists(file)) {
            Utils.flushDir(parent(file));
        }
    }

    /** Where a file is written before it gets its name. */
    public static Path unfinished(Path file) {
        return file.resolveSibling(file.getFileName() + ".unfinished");
    }

    /** Sorted; empty if the directory does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** @throws CommandFailure unless a file of this name can be written */
    public static void requireWritable(Path output) {
        // A write replaces the name, so it would destroy a link such as /dev/stdout instead of following it.
        if (output.toString().equals("-") || Files.isSymbolicLink(output)) {
            throw new CommandFailure(
                    "--output " + output + " is not a regular file; it can be neither a link nor standard output");
        }
        if (Files.exists(output) && !Files.isRegularFile(output)) {
            throw new CommandFailure("--output " + output + " is not a regular file");
        }
        if (!Files.isDirectory(parent(output)) || !Files.isWritable(parent(output))) {
            throw new CommandFailure("cannot write " + output + ": " + parent(output) + " is not a writable directory");
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().getParent();
    }

    /** The messages of some exceptions are only a path. */
    public static String reason(IOException failure) {
        return failure.getMessage()
                + switch (failure) {
                    case AccessDeniedException denied -> ": permission denied";
                    case NoSuchFileException missing -> ": no such file";
                    case NotDirectoryException file -> ": not a directory";
                    default -> "";
                };
    }
}
