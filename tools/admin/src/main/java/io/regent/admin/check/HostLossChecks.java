package io.regent.admin.check;

import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says how long writes would wait after the loss of a host with a broker and a ZooKeeper server, and what a shorter
 * wait costs. Pure.
 */
final class HostLossChecks {
    private static final String CODE = "host-loss";
    private static final String KEY = "zookeeper.connect";

    /** An allowance for ZooKeeper's election, the move of the sessions and the controller's failover. */
    private static final long RECOVERY_MS = 1_000;

    /** A wait for a silent leader that is this close to the recommended one is not worth a restart of the servers. */
    private static final long CLOSE_ENOUGH_MS = 1_000;

    /**
     * How soon the cluster notices that a broker's host is lost, while ZooKeeper serves.
     *
     * @param bySession whether it waits for the end of the broker's session
     */
    record Detection(long ms, boolean bySession) {

        /**
         * A new leader of ZooKeeper starts the timeouts of all sessions again. Heartbeats time out during its election.
         */
        long afterOutageMs(long outageMs) {
            return bySession ? outageMs + ms : Math.max(outageMs, ms);
        }
    }

    private HostLossChecks() {}

    /**
     * @param servers one for each address in {@code zookeeper.connect}
     * @param detections of each node; empty if any is unknown
     */
    static List<Finding> of(List<ServerReport> servers, List<Detection> detections) {
        if (servers.stream().anyMatch(ServerReport::runsAlone)) {
            return List.of(finding(
                    "ZooKeeper is a single server. After the loss of its host, no leader changes until it is back.",
                    "Run an ensemble of three servers on different hosts."));
        }
        if (servers.size() == 1 && servers.getFirst().isInEnsemble()) {
            return List.of(ofSingleAddress(servers.getFirst()));
        }
        List<Finding> findings = new ArrayList<>();
        Optional<EnsembleTimes> slowest = servers.stream()
                .flatMap(server -> server.times().stream())
                .max(Comparator.comparingLong(EnsembleTimes::silenceMs));
        slowest.ifPresent(times -> findings.add(ofKnown(times, detections)));
        List<String> unknown = servers.stream()
                .filter(server -> server.times().isEmpty() && server.failure().isEmpty())
                .map(ServerReport::name)
                .toList();
        if (!unknown.isEmpty()) {
            findings.add(ofUnknown(unknown, detections));
        }
        return List.copyOf(findings);
    }

    private static Finding ofSingleAddress(ServerReport server) {
        return Findings.ofKey(
                CODE,
                Level.WARNING,
                KEY,
                "ZooKeeper is an ensemble, but this node has only one address for it, " + server.name()
                        + ". The node cannot move its session when the server behind that address is lost, so the session may"
                        + " expire, and writes may stop for longer than the session timeout."
                        + server.times().map(times -> " With " + limits(times)).orElse(""),
                "List each server, or use a name that has the addresses of all.");
    }

    private static Finding ofKnown(EnsembleTimes times, List<Detection> detections) {
        long excessMs = times.silenceMs() - EnsembleTimes.RECOMMENDED.silenceMs();
        String remedy = "";
        if (excessMs > CLOSE_ENOUGH_MS) {
            remedy = "Set " + change(times, detections);
        } else if (excessMs < -CLOSE_ENOUGH_MS) {
            remedy = "Unless each server has a fast disk of its own for its log, set " + change(times, detections);
        }
        return finding("With " + consequences(times, detections), remedy);
    }

    private static Finding ofUnknown(List<String> servers, List<Detection> detections) {
        return finding(
                "ZooKeeper at " + Finding.some(servers) + " does not report its times. If it has the usual "
                        + consequences(EnsembleTimes.USUAL, detections),
                "Add conf to its 4lw.commands.whitelist, so that this check can read them. If they are the usual ones, set "
                        + change(EnsembleTimes.USUAL, detections));
    }

    private static String limits(EnsembleTimes times) {
        String ensemble = "tickTime=%s and syncLimit=%s, the ensemble notices a silent leader after %s."
                .formatted(times.tickMs(), times.syncLimit(), seconds(times.silenceMs()));
        return ensemble + " Disk syncs of " + seconds(times.slowestSyncMs())
                + " cause elections, which can hold up a failover.";
    }

    private static String consequences(EnsembleTimes times, List<Detection> detections) {
        return limits(times) + " The loss of the host with that leader would stop writes for "
                + waitForLeader(times, detections)
                + detections.stream()
                        .map(Detection::ms)
                        .max(Comparator.naturalOrder())
                        .map(ms -> ", and the loss of another host for about " + seconds(ms) + ".")
                        .orElse(".");
    }

    private static String change(EnsembleTimes times, List<Detection> detections) {
        EnsembleTimes changed = times.withRecommendedLimit();
        // A leader pings twice in each of its own ticks, so a slow leader would exceed the limit of a fast follower.
        return lines(changed.properties())
                + " on each ZooKeeper server, in the two rounds of restarts that the production guide describes. The wait is then "
                + waitForLeader(changed, detections) + ", and disk syncs must stay below "
                + seconds(changed.slowestSyncMs()) + ".";
    }

    private static String lines(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(line -> line.getKey() + "=" + line.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String waitForLeader(EnsembleTimes times, List<Detection> detections) {
        long outageMs = times.silenceMs() + RECOVERY_MS;
        return detections.stream()
                .map(detection -> detection.afterOutageMs(outageMs))
                .max(Comparator.naturalOrder())
                .map(ms -> "about " + seconds(ms))
                .orElse("at least " + seconds(times.silenceMs()));
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }

    private static Finding finding(String message, String remedy) {
        return Findings.ofKey(CODE, Level.INFO, KEY, message, remedy);
    }
}
