package io.regent.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates files and directories that only their owner can read, where the file system has POSIX permissions. */
public final class PrivateFiles {

    private PrivateFiles() {}

    /** Replaces the file atomically. Other users cannot read the text at any moment. */
    public static void write(Path file, String text) throws IOException {
        AtomicFiles.replace(file, file.getFileName() + ".next", next -> {
            Files.deleteIfExists(next);
            Files.writeString(create(next), text);
        });
    }

    /** Creates an empty file, which must not exist. */
    public static Path create(Path file) throws IOException {
        return Files.createFile(file, permissions(file, "rw-------"));
    }

    /** Creates a private directory. An existing directory keeps its permissions. */
    public static void createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory.getParent());
        Files.createDirectories(directory, permissions(directory, "rwx------"));
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
