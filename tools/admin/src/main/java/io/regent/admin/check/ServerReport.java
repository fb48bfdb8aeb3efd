package io.regent.admin.check;

import io.regent.common.net.HostResolver;
import io.regent.zk.client.ServerStatus;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * What a ZooKeeper server says about itself. Immutable.
 *
 * @param name its host and port, and its address if the host has several
 * @param status its response to {@code srvr}; empty after a failure
 * @param times empty if it runs alone, or does not allow the word {@code conf}
 * @param failure why it did not respond
 */
record ServerReport(String name, String status, Optional<EnsembleTimes> times, Optional<String> failure) {
    private static final int TIMEOUT_MS = 3_000;

    /** Queries each server in {@code zookeeper.connect}. Each address of a name counts as a server. Blocks. */
    static List<ServerReport> readAll(ZkSettings settings) {
        return readAll(settings.connect(), settings.security(), HostResolver.SYSTEM);
    }

    static List<ServerReport> readAll(String connect, ZkSecurity security, HostResolver resolver) {
        Map<InetSocketAddress, String> names = new LinkedHashMap<>();
        for (InetSocketAddress given : new ConnectStringParser(connect).getServerAddresses()) {
            String name = given.getHostString() + ":" + given.getPort();
            List<InetSocketAddress> servers = addressesOf(given, resolver);
            servers.forEach(server -> names.putIfAbsent(
                    server,
                    servers.size() == 1
                            ? name
                            : name + " (" + server.getAddress().getHostAddress() + ")"));
        }
        return names.entrySet().stream()
                .map(server -> read(server.getValue(), server.getKey(), security))
                .toList();
    }

    /**
     * The addresses of the preferred IP version, since a host with both is one server. A name without addresses stays
     * unresolved, and its query fails.
     */
    private static List<InetSocketAddress> addressesOf(InetSocketAddress given, HostResolver resolver) {
        List<InetAddress> all = resolver.resolve(given.getHostString())
                .exceptionally(unknown -> List.of())
                .join();
        return all.isEmpty()
                ? List.of(given)
                : all.stream()
                        .filter(all.getFirst().getClass()::isInstance)
                        .map(address -> new InetSocketAddress(address, given.getPort()))
                        .toList();
    }

    private static ServerReport read(String name, InetSocketAddress server, ZkSecurity security) {
        try {
            String status = ServerStatus.read(server, security, TIMEOUT_MS);
            return new ServerReport(name, status, readTimes(server, security), Optional.empty());
        } catch (IOException e) {
            return new ServerReport(name, "", Optional.empty(), Optional.of(e.toString()));
        }
    }

    private static Optional<EnsembleTimes> readTimes(InetSocketAddress server, ZkSecurity security) {
        try {
            return EnsembleTimes.parse(ServerStatus.readConfiguration(server, security, TIMEOUT_MS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    boolean isInEnsemble() {
        return status.contains("Mode: ") && !runsAlone();
    }

    boolean runsAlone() {
        return status.contains("Mode: standalone");
    }
}
