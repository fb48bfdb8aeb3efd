package io.regent.lab.rehearsal;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.common.PrivateFiles;
import io.regent.local.FreePorts;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A copy of the brokers of a local cluster. It listens on other ports, so that no client of the cluster writes to it by
 * mistake.
 *
 * <p>One thread. It only reads the cluster's own files.
 */
final class ClusterCopy {
    /** Controller ids start above the id of every local broker. */
    private static final int FIRST_CONTROLLER_ID = 3001;

    private static final Pattern PORT = Pattern.compile("(?<=:)\\d{1,5}(?=\\s*(,|$))");

    private final LocalCluster cluster;
    private final ClusterFiles files;
    private final Map<Integer, Integer> newPorts = new HashMap<>();

    /** @param directory an empty directory that only its owner can read, since the copy has the cluster's secrets */
    ClusterCopy(LocalCluster cluster, Path directory) {
        this.cluster = cluster;
        this.files = new ClusterFiles(directory);
    }

    String bootstrap() {
        return withNewPorts(cluster.bootstrap());
    }

    /** Copies the properties and log directories of the brokers, which must be stopped. */
    List<CopiedNode> copyBrokers() {
        return cluster.brokers().stream().map(this::copy).toList();
    }

    private CopiedNode copy(NodeName broker) {
        Path properties = files.properties(broker);
        Path directory = createDirectory(properties.getParent());
        List<String> logDirs = new ArrayList<>();
        for (Path original : cluster.files().logDirs(broker)) {
            Path logDir = files.logDir(broker, logDirs.size() + 1);
            copyTree(original, logDir);
            logDirs.add(logDir.toString());
        }
        Map<String, String> changes = new HashMap<>(Map.of("log.dirs", String.join(",", logDirs)));
        cluster.files()
                .setting(broker, "metadata.log.dir")
                .ifPresent(original -> changes.put("metadata.log.dir", logDirs.getFirst()));
        for (String key : List.of("listeners", "advertised.listeners")) {
            cluster.files().setting(broker, key).ifPresent(addresses -> changes.put(key, withNewPorts(addresses)));
        }
        copyTree(cluster.files().properties(broker), properties);
        files.amend(broker, changes);
        return new CopiedNode(
                broker.brokerId(), directory, properties, OptionalInt.of(newPort(cluster.portOf(broker))), freePort());
    }

    /** Dedicated controllers that take their settings from this broker. */
    List<CopiedNode> controllersLike(CopiedNode broker, int count) {
        return IntStream.range(FIRST_CONTROLLER_ID, FIRST_CONTROLLER_ID + count)
                .mapToObj(id -> new CopiedNode(
                        id,
                        createDirectory(files.directory().resolve("controller-" + id)),
                        broker.oldProperties(),
                        OptionalInt.empty(),
                        freePort()))
                .toList();
    }

    /** Writes a file for {@code --command-config}; empty if the cluster needs none. */
    Optional<Path> writeClientSettings() {
        ClientSettings settings = cluster.clientSettings();
        if (settings.isPlaintext()) {
            return Optional.empty();
        }
        Path file = files.directory().resolve("admin.properties");
        try {
            PrivateFiles.write(file, ClusterFiles.propertiesText(settings.kafka()));
            return Optional.of(file);
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private String withNewPorts(String addresses) {
        return PORT.matcher(addresses).replaceAll(port -> Integer.toString(newPort(Integer.parseInt(port.group()))));
    }

    private int newPort(int port) {
        return newPorts.computeIfAbsent(port, old -> freePort());
    }

    private static int freePort() {
        try {
            return FreePorts.free(1).getFirst();
        } catch (IOException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private static Path createDirectory(Path directory) {
        try {
            return Files.createDirectory(directory);
        } catch (IOException e) {
            throw new CommandFailure("cannot create " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * Follows links, so that nothing in the copy leads to the original. Keeps the files' times, on which retention can
     * depend.
     */
    private static void copyTree(Path from, Path to) {
        try (Stream<Path> paths = Files.walk(from, FileVisitOption.FOLLOW_LINKS)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure("cannot copy " + from + " to " + to + ": " + e.getMessage(), e);
        }
    }
}
