package io.regent.broker.health;

import io.regent.common.HealthFinding;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The warnings about ZooKeeper servers that are down. A warning has the server's position in {@code zookeeper.connect},
 * and also its address for a client that may describe the cluster. Pure.
 */
public final class DownServers {
    private static final String FAULT =
            " is down or unreachable; until it serves again, stop no other ZooKeeper server, nor the host of one";
    private static final HealthFinding.Kind NAMED =
            new HealthFinding.Kind("zookeeper-server-down", "ZooKeeper server {} of {} ({})" + FAULT);
    private static final HealthFinding.Kind UNNAMED =
            new HealthFinding.Kind(NAMED.code(), "ZooKeeper server {} of {}" + FAULT);

    private DownServers() {}

    /** Returns the warning about the server at this position, which counts from 1. */
    public static HealthFinding warning(int position, int servers, String address) {
        return NAMED.of(position, servers, address);
    }

    public static boolean isWarning(HealthFinding finding) {
        return finding.code().equals(NAMED.code());
    }

    public static boolean hasAddress(HealthFinding finding) {
        return finding.kind().equals(NAMED);
    }

    /** Removes the address from such a warning, and returns any other finding as it is. */
    public static HealthFinding withoutAddress(HealthFinding finding) {
        return hasAddress(finding)
                ? UNNAMED.of(finding.values().get(0), finding.values().get(1))
                : finding;
    }

    /**
     * Keeps one warning for each server, and all other findings. Brokers may list the servers in different orders, and
     * only some may have revealed the address.
     */
    public static List<HealthFinding> oncePerServer(List<HealthFinding> findings) {
        List<HealthFinding> redundant = findings.stream()
                .filter(DownServers::hasAddress)
                .map(DownServers::withoutAddress)
                .toList();
        Set<String> seen = new HashSet<>();
        return findings.stream()
                .filter(finding -> hasAddress(finding) ? seen.add(addressIn(finding)) : !redundant.contains(finding))
                .toList();
    }

    private static String addressIn(HealthFinding named) {
        return named.values().getLast();
    }
}
