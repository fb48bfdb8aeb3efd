package io.regent.cli.check;

import io.regent.cli.node.EnsembleTimes;
import io.regent.zk.client.ServerStatus;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * What a ZooKeeper server says about itself. Immutable.
 *
 * @param name its host and port
 * @param status its response to {@code srvr}; empty after a failure
 * @param times empty if it runs alone, or does not allow the word {@code conf}
 * @param failure why it did not respond
 */
record ServerReport(String name, String status, Optional<EnsembleTimes> times, Optional<String> failure) {
    private static final int TIMEOUT_MS = 3_000;

    /** Queries each server in {@code zookeeper.connect}. Blocks. */
    static List<ServerReport> readAll(ZkSettings settings) {
        return new ConnectStringParser(settings.connect())
                .getServerAddresses().stream()
                        .map(server -> read(server, settings.security()))
                        .toList();
    }

    private static ServerReport read(InetSocketAddress server, ZkSecurity security) {
        String name = server.getHostString() + ":" + server.getPort();
        try {
            String status = ServerStatus.read(server.getHostString(), server.getPort(), security, TIMEOUT_MS);
            return new ServerReport(name, status, readTimes(server, security), Optional.empty());
        } catch (IOException e) {
            return new ServerReport(name, "", Optional.empty(), Optional.of(e.toString()));
        }
    }

    private static Optional<EnsembleTimes> readTimes(InetSocketAddress server, ZkSecurity security) {
        try {
            return EnsembleTimes.parse(
                    ServerStatus.readConfiguration(server.getHostString(), server.getPort(), security, TIMEOUT_MS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    boolean runsAlone() {
        return status.contains("Mode: standalone");
    }
}
