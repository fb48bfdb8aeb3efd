package io.regent.admin.health;

import io.regent.admin.connect.Background;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.output.Document;
import io.regent.admin.reading.NodeReport;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.health.DownServers;
import io.regent.broker.health.FollowerDelays;
import io.regent.common.HealthFinding;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The {@link HealthReport}s of several brokers, which are requested in the background. Each has a connection of its
 * own, since a broker with a stalled disk may answer nothing else. A broker that does not respond in time has no
 * report. Any thread.
 */
public record HealthReports(List<CompletableFuture<HealthReport>> pending) {
    /** An obstacle gets a tenth of the timeout to pass, and the second request as much again. */
    private static final int PARTS_OF_TIMEOUT = 10;

    private static final long MAX_PAUSE_MS = 500;

    /** The codes of the obstacles that neither follow from a broker's failure nor show in the metadata. */
    private static final Set<String> INDEPENDENT = Set.of(
            "writes-lack-space",
            "writes-lack-time",
            "invariant-violated",
            "replica-tiered",
            "topic-id-differs",
            "log-missing",
            "state-outdated");

    public static HealthReports request(Collection<String> addresses, ClientSettings settings, Duration timeout) {
        return new HealthReports(addresses.stream()
                .map(address -> confirmed(() -> Background.start(() -> read(address, settings, timeout)), timeout))
                .toList());
    }

    /** Every change of leaders holds up writes for a moment, so a broker that reports obstacles is asked again. */
    static CompletableFuture<HealthReport> confirmed(
            Supplier<CompletableFuture<HealthReport>> request, Duration timeout) {
        long pauseMs = Math.min(MAX_PAUSE_MS, timeout.toMillis() / PARTS_OF_TIMEOUT);
        Executor later = CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS);
        return request.get()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> HealthReport.NONE)
                .thenCompose(first -> first.stalled() || first.obstacles().isEmpty()
                        ? CompletableFuture.completedFuture(first)
                        : CompletableFuture.runAsync(() -> {}, later)
                                .thenCompose(paused -> request.get()
                                        .orTimeout(timeout.toMillis() / PARTS_OF_TIMEOUT, TimeUnit.MILLISECONDS))
                                .exceptionally(unknown -> first));
    }

    /** Wraps reports that have already arrived. */
    public static HealthReports of(List<HealthReport> reports) {
        return new HealthReports(
                reports.stream().map(CompletableFuture::completedFuture).toList());
    }

    /** Adds what the caller has found itself. */
    public HealthReports with(HealthReport own) {
        return new HealthReports(Stream.concat(Stream.of(CompletableFuture.completedFuture(own)), pending.stream())
                .toList());
    }

    /** Requests one report, and blocks. */
    public static HealthReport read(String address, ClientSettings settings, Duration timeout) throws IOException {
        try (BrokerProbe probe = BrokerProbe.connect(
                Utils.getHost(address), Utils.getPort(address), settings, (int) timeout.toMillis())) {
            return NodeReport.read(probe).health();
        }
    }

    /** Waits for the reports, and returns a finding for each stalled broker. */
    public List<HealthFinding> stalls() {
        return obstacles(true);
    }

    /** Waits for the reports, and returns the obstacles of the other brokers. */
    List<HealthFinding> ofPartitions() {
        return obstacles(false);
    }

    /** Returns those of {@link #ofPartitions} that no other problem explains. */
    public List<HealthFinding> independentObstacles() {
        return ofPartitions().stream()
                .filter(obstacle -> INDEPENDENT.contains(obstacle.code()))
                .toList();
    }

    /** Returns the JSON of findings, the problems first. */
    public static List<Document> documents(List<HealthFinding> problems, List<HealthFinding> warnings) {
        return Stream.concat(
                        problems.stream().map(each -> document(each, "problem")),
                        warnings.stream().map(each -> document(each, "warning")))
                .toList();
    }

    private static Document document(HealthFinding finding, String level) {
        return Document.of("code", finding.code())
                .with("level", level)
                .with("message", finding.sentence())
                .with("runbook", finding.runbook());
    }

    public List<HealthFinding> problems() {
        return merged(HealthReport::problems);
    }

    /** A broker that no client has asked only warns of what another reports as a problem. */
    public List<HealthFinding> warnings() {
        Set<HealthFinding> problems = Set.copyOf(problems());
        return FollowerDelays.oncePerFollower(DownServers.oncePerServer(merged(HealthReport::warnings))).stream()
                .filter(warning -> !problems.contains(warning))
                .toList();
    }

    private List<HealthFinding> obstacles(boolean stalled) {
        return merged(report -> report.stalled() == stalled ? report.obstacles() : List.of());
    }

    private List<HealthFinding> merged(Function<HealthReport, List<HealthFinding>> kind) {
        return pending.stream()
                .flatMap(report -> kind.apply(report.join()).stream())
                .distinct()
                .toList();
    }
}
