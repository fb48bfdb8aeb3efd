package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import io.regent.local.node.NodeLauncher;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts brokers each of which sees a small file system in place of one of its directories: a tmpfs in a mount
 * namespace, which Linux gives to ordinary users as well. It is empty at each start of the broker, like a new disk.
 *
 * <p>Immutable; any thread.
 *
 * @param launcher starts the brokers
 * @param directory the name of the directory, beside the broker's properties file
 */
record SmallDisk(NodeLauncher launcher, String directory) implements NodeLauncher {
    /** Enough for what a drill writes in an hour. Filling it takes as much memory. */
    private static final String SIZE = "128m";

    private static final List<String> OWN_MOUNTS = List.of("unshare", "--map-root-user", "--mount");

    /** @throws CommandFailure when this system does not let the user mount a file system in a namespace */
    static void requirePossible() {
        List<String> command = new ArrayList<>(OWN_MOUNTS);
        command.addAll(List.of("mount", "-t", "tmpfs", "tmpfs", "/mnt"));
        try {
            if (!Processes.run(command, Processes.UTILITY_TIMEOUT).succeeded()) {
                throw impossible(null);
            }
        } catch (IOException e) {
            throw impossible(e);
        }
    }

    private static CommandFailure impossible(Exception cause) {
        return new CommandFailure(
                "--fault disk needs a small file system for each broker, but you cannot mount one on this system (unshare --map-root-user --mount failed); use"
                        + " --failing-disks instead",
                cause);
    }

    @Override
    public String name() {
        return launcher.name();
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return launcher.zooKeeperCommand(properties);
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        Path mounted = properties.toAbsolutePath().resolveSibling(directory);
        List<String> command = new ArrayList<>(OWN_MOUNTS);
        command.addAll(List.of(
                "sh",
                "-c",
                "mkdir -p \"$0\" && mount -t tmpfs -o size=" + SIZE + " tmpfs \"$0\" && exec \"$@\"",
                mounted.toString()));
        command.addAll(launcher.brokerCommand(properties));
        return command;
    }

    /** Fills the file system of a broker's process, and returns the directory. */
    static Path fill(long pid, Path mounted) {
        Path seenByBroker = Path.of("/proc", Long.toString(pid), "root")
                .resolve(mounted.toString().substring(1));
        byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(seenByBroker.resolve("filled-by-the-drill"))) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            if (!isFull(seenByBroker)) {
                throw new CommandFailure("cannot fill " + mounted + ": " + e.getMessage(), e);
            }
            return mounted;
        }
    }

    private static boolean isFull(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace() < 1 << 16;
        } catch (IOException e) {
            return false;
        }
    }
}
