package io.regent.container;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The files and mounts of the container. It changes nothing.
 *
 * @param root the directory that stands for {@code /}
 */
record ContainerFiles(Path root, List<Mount> mounts) {

    /** The engine names a volume by 64 hexadecimal digits if the user gave it no name. */
    private static final Pattern ANONYMOUS = Pattern.compile("/[0-9a-f]{64}/_data$");

    private static final int SOURCE_FIELD = 3;
    private static final int POINT_FIELD = 4;

    record Mount(Path point, boolean isAnonymous) {}

    /** Reads Linux's table of mounts. Without one, nothing counts as mounted. */
    static ContainerFiles under(Path root) {
        try {
            return new ContainerFiles(
                    root,
                    new String(Files.readAllBytes(root.resolve("proc/self/mountinfo")), StandardCharsets.UTF_8)
                            .lines()
                            .map(line -> line.split(" ", -1))
                            .map(fields -> new Mount(
                                    root.resolve(
                                            fields[POINT_FIELD].substring(1).replace("\\040", " ")),
                                    ANONYMOUS.matcher(fields[SOURCE_FIELD]).find()))
                            .toList());
        } catch (IOException e) {
            return new ContainerFiles(root, List.of());
        }
    }

    /** @param absolute a path as the image has it */
    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    /** Whether something is mounted at {@code directory}, at {@code top}, or between them. */
    boolean isMounted(Path top, Path directory) {
        return mounts.stream().anyMatch(mount -> mount.point().startsWith(top) && directory.startsWith(mount.point()));
    }

    /**
     * The text of a file, without the line breaks at its end.
     *
     * @throws CommandFailure naming the variable and the file
     */
    static String read(String variable, Path file) {
        try {
            return Files.readString(file).replaceFirst("\\R+\\z", "");
        } catch (NoSuchFileException e) {
            throw new CommandFailure(
                    variable + " needs the file " + file + ", which does not exist; mount it there", e);
        } catch (AccessDeniedException e) {
            throw new CommandFailure(variable + " needs the file " + file + ", but " + denied("read", file), e);
        } catch (IOException e) {
            throw new CommandFailure(variable + " needs the file " + file + ", which is not a text file in UTF-8", e);
        }
    }

    /** Says who owns a file that this process may not use, and what to do. */
    static String denied(String action, Path file) {
        String user = ownerOf(Path.of("/proc/self"));
        String owner = ownerOf(file);
        String problem = "user " + user + " cannot " + action + " " + file;
        return user.equals(owner) || isReadOnly(file)
                ? problem + "; check its permissions, and that the volume is not mounted read-only"
                : problem + ", which belongs to user " + owner + "; run the container as that user (user: \"" + owner
                        + "\" in a compose file), or give the volume to user " + user + " (chown -R " + user + ")";
    }

    private static boolean isReadOnly(Path file) {
        try {
            return Files.getFileStore(file).isReadOnly();
        } catch (IOException e) {
            return false;
        }
    }

    private static String ownerOf(Path file) {
        try {
            return Files.getAttribute(file, "unix:uid").toString();
        } catch (IOException e) {
            return "(unknown)";
        }
    }
}
