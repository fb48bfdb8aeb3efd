package io.regent.it;

import io.regent.cli.node.NodeLauncher;
import io.regent.cli.node.RegentLauncher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stands for DNS: the brokers of {@link #launcher} resolve names from this file alone. One thread. */
final class HostsFile {

    private final Path file;
    private final Map<String, List<String>> names = new TreeMap<>();

    HostsFile(Path directory) {
        file = directory.resolve("hosts");
    }

    void set(String name, String... addresses) throws IOException {
        names.put(name, List.of(addresses));
        restore();
    }

    /** No name resolves until {@link #restore}. */
    void fail() throws IOException {
        write(Map.of());
    }

    void restore() throws IOException {
        write(names);
    }

    private void write(Map<String, List<String>> entries) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
        entries.forEach((name, addresses) -> addresses.forEach(address -> lines.add(address + " " + name)));
        Files.move(Files.write(file.resolveSibling("hosts.new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** @param zooKeeperConnect for the brokers only; the test keeps the addresses in the cluster's own files */
    NodeLauncher launcher(String zooKeeperConnect) {
        RegentLauncher regent = new RegentLauncher();
        return new NodeLauncher() {
            @Override
            public String name() {
                return regent.name();
            }

            @Override
            public List<String> zooKeeperCommand(Path properties) {
                return regent.zooKeeperCommand(properties);
            }

            @Override
            public List<String> brokerCommand(Path properties) {
                List<String> command = new ArrayList<>(regent.brokerCommand(copyWith(properties, zooKeeperConnect)));
                command.add(1, "-Djdk.net.hosts.file=" + file);
                return command;
            }
        };
    }

    private static Path copyWith(Path properties, String zooKeeperConnect) {
        try {
            return Files.writeString(
                    properties.resolveSibling("named-" + properties.getFileName()),
                    Files.readString(properties) + "\nzookeeper.connect=" + zooKeeperConnect + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
