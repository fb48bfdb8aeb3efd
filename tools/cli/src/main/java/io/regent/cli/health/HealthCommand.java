package io.regent.cli.health;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.LockoutText;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.admin.connect.Destination;
import io.regent.admin.connect.ZooKeeperProbe;
import io.regent.admin.health.ClusterHealth;
import io.regent.admin.health.HealthReports;
import io.regent.admin.health.PartitionHealth;
import io.regent.admin.health.ZooKeeperServers;
import io.regent.admin.inventory.Registry;
import io.regent.admin.operations.Discovery;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.Polling;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.broker.health.DownServers;
import io.regent.broker.health.UnfitController;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.common.HealthFinding;
import io.regent.local.cluster.LocalCluster;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.cluster.Lockout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code regent health}.
 *
 * <p>The command searches ZooKeeper itself for znodes of another identity. Without {@code --zookeeper}, it does so only
 * if the broker shows {@code zookeeper.set.acl=true}, and if the command has TLS for ZooKeeper whenever the broker has.
 * That question needs DESCRIBE_CONFIGS on the cluster, or the authorizer logs a denial. The search sees credentials
 * only with the brokers' or the super user's login. It needs no login otherwise, so a ZooKeeper that requires one logs
 * an error for it. If the search does not end in time, the exit code does not change.
 *
 * <p>While a broker is down or there is no problem, the command also reads the registrations and the maintenance marks,
 * under the same condition for TLS. Without a login and without {@code --zookeeper}, it omits that if the broker shows
 * {@code zookeeper.set.acl=true} or a login of its own.
 *
 * <p>The command asks ZooKeeper's servers for their roles, under the same condition for TLS. If it reaches none, it
 * shows what the brokers know of them.
 *
 * <p>With {@code --wait} the command repeats the check, so it may be started before the brokers. Only problems,
 * under-replicated partitions and ZooKeeper servers that are down delay it; replicas that a reassignment is adding do
 * not. A check that has begun still ends after the timeout, within about half a minute. Only the last check is printed,
 * and a timeout exits with 1 even if that check has found no problem. With {@code --broker-only} it waits until the one
 * broker has metadata from a controller.
 */
@Command(
        name = "health",
        description = {
            "Check a cluster, and exit with 0 if it is healthy.",
            "Exits with 1 if a broker is down or unreachable, a log directory with replicas has failed, a disk has stalled, there is no controller, a partition has no leader, is below"
                    + " min.insync.replicas or takes no writes for another reason that a broker reports, a needed internal topic cannot be created, a node lacks an enabled feature or could not start again, or ZooKeeper cannot be reached.",
            "Warnings do not change the exit code. They report under-replicated partitions, expiring certificates, a ZooKeeper server"
                    + " that is down, internal topics with one replica, and retention that a restore has"
                    + " suspended. They also report a broker that is low on disk space, heap, file"
                    + " descriptors or memory mappings."
        })
@CommandHelp(
        effect = Effect.READS,
        examples = {
            "regent health",
            "regent health --wait --timeout 2m",
            "regent health --broker-only -b localhost:9092"
        })
public final class HealthCommand implements Callable<Integer> {
    private static final HealthFinding.Kind UNREACHABLE = new HealthFinding.Kind("cluster-unreachable", "{}");

    private static final HealthFinding.Kind LOOKUP_FAILED =
            new HealthFinding.Kind("cluster-unreachable", "cannot find the brokers in ZooKeeper: {}");

    private static final HealthFinding.Kind NO_QUORUM = new HealthFinding.Kind(
            "zookeeper-unreachable", "ZooKeeper at {} does not respond, so no failover is possible");

    private static final HealthFinding.Kind LOCKOUT = new HealthFinding.Kind("znode-foreign", "{}; {}");

    /**
     * The share of the timeout for the first contact, which also loads the classes for TLS and SASL. The rest is kept
     * back so that this wait ends with its own reason.
     */
    private static final int FIRST_CONTACT_PERCENT = 90;

    /** The share for each broker afterwards, so that a hung one leaves time to check the others. */
    private static final int BROKER_PERCENT = 45;

    /** The share that each look into ZooKeeper gets after all else is done, as a firewall may hide ZooKeeper. */
    private static final int ZNODES_PERCENT = 25;

    /** The share for the controller-only nodes that stand by, which are asked last. */
    private static final int STANDBY_PERCENT = 10;

    /** The default limit of {@code --wait}, which is also that of {@code regent maintenance}. */
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(10);

    @Option(
            names = "--wait",
            description =
                    "Repeat the check until the cluster is healthy, no partition is under-replicated, and all ZooKeeper servers serve."
                            + " After --timeout, say what is missing, and exit with 1.")
    private boolean waits;

    @Option(
            names = "--broker-only",
            description =
                    "Check only that the one broker at --bootstrap-server serves clients, whatever the state of the others.")
    private boolean brokerOnly;

    @Mixin
    private ClientOptions options;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = RequestTimeout.Converter.class,
            description = "The limit for the whole check (default: ${DEFAULT-VALUE}, or 10m with --wait).")
    private Duration timeout;

    @Spec
    private CommandSpec spec;

    private boolean hasWarnedOfOwners;

    /** The result of one check. */
    private record Report(
            Optional<String> summary,
            List<HealthFinding> problems,
            List<HealthFinding> warnings,
            Map<String, ?> details,
            Optional<ZooKeeperServers> zooKeeper) {
        Report(Optional<String> summary, List<HealthFinding> problems) {
            this(summary, problems, List.of(), Map.of(), Optional.empty());
        }

        /** Returns the findings that {@code --wait} waits out. */
        List<HealthFinding> missing() {
            return Streams.concat(
                            problems.stream(),
                            warnings.stream().filter(PartitionHealth::isUnderReplication),
                            zooKeeper.stream().flatMap(servers -> servers.missing().stream()))
                    .toList();
        }
    }

    @Override
    public Integer call() {
        if (!waits) {
            Report report = check();
            options.output().result(lines(report), document(report));
            return Output.exitCode(report.problems().isEmpty());
        }
        Duration limit = spec.commandLine().getParseResult().hasMatchedOption("--timeout") ? timeout : DEFAULT_WAIT;
        // Each check gets only a part of a long wait, so that one hung connection cannot use all of it.
        timeout = Comparators.min(limit, RequestTimeout.DEFAULT);
        Report last = new Polling(options.output(), limit)
                .until(this::check, report -> report.missing().isEmpty());
        List<String> missing = HealthFinding.sentences(last.missing());
        List<String> lines = lines(last);
        if (!missing.isEmpty()) {
            lines.add("Timed out after " + Units.duration(limit) + ": " + String.join("; ", missing));
        }
        last.zooKeeper()
                .filter(servers -> missing.isEmpty())
                .flatMap(ZooKeeperServers::gap)
                .ifPresent(gap -> options.warn(gap + ", so a server may be down unnoticed"));
        options.output().result(lines, document(last).with("timedOut", !missing.isEmpty()));
        return Output.exitCode(missing.isEmpty());
    }

    private Report check() {
        if (options.zooKeeperAlone().isEmpty()) {
            return check(options.target());
        }
        // A wrong file has failed above, as the user's mistake. A failed lookup is the cluster's problem.
        CompletableFuture<ClientOptions.Target> lookup =
                Background.start(options::target).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return Background.failureOf(lookup)
                .map(reason -> new Report(Optional.empty(), List.of(LOOKUP_FAILED.of(reason))))
                .orElseGet(() -> check(lookup.join()));
    }

    private Report check(ClientOptions.Target target) {
        return brokerOnly ? checkBroker(target) : checkCluster(target);
    }

    /** Uses no advertised address: inside a container it may be unreachable. */
    private Report checkBroker(ClientOptions.Target target) {
        Destination destination = target.destination();
        if (destination.addresses().size() > 1) {
            throw new CommandFailure(
                    "--broker-only needs the address of one broker: give --bootstrap-server HOST:PORT");
        }
        HealthReports reports = HealthReports.request(destination.addresses(), destination.settings(), timeout);
        List<HealthFinding> problems = new ArrayList<>();
        try {
            Contact.first(destination, timeout).close();
        } catch (CommandFailure e) {
            problems.add(UNREACHABLE.of(e.getMessage()));
        }
        problems.addAll(reports.stalls());
        return new Report(
                Optional.of("the broker at " + destination.addresses().getFirst() + " serves clients")
                        .filter(summary -> problems.isEmpty()),
                problems);
    }

    private Report checkCluster(ClientOptions.Target target) {
        Destination destination = target.destination();
        Duration wait = shareOfTimeout(BROKER_PERCENT);
        Optional<CompletableFuture<Boolean>> pendingZooKeeper = target.local()
                .filter(local -> local.state().hasZooKeeper())
                .map(local -> Background.start(() -> hasQuorum(local))
                        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS));
        // A broker that has been replaced is missing from the metadata, but may be among these addresses.
        HealthReports ofAddresses = HealthReports.request(destination.addresses(), destination.settings(), wait);
        CompletableFuture<ClusterHealth> pending = Background.start(() -> {
                    options.requireRunning(target);
                    return ClusterHealth.read(
                            destination, shareOfTimeout(FIRST_CONTACT_PERCENT), wait, Contact::metadata);
                })
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);

        CompletableFuture<Optional<Lockout>> lockout =
                Background.start(() -> lockout(target)).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Optional<ZooKeeperServers>> pendingServers = Background.start(() -> zooKeeperServers(target))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> Optional.of(ZooKeeperServers.NONE));
        CompletableFuture<Optional<Registry>> registry = pending.thenCompose(known -> registry(known, target))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> Optional.empty());
        Optional<String> failure = Background.failureOf(pending);
        Optional<ClusterHealth> cluster = failure.isPresent() ? Optional.empty() : Optional.of(pending.join());
        Optional<Boolean> zooKeeper = pendingZooKeeper.map(CompletableFuture::join);
        List<HealthFinding> problems = new ArrayList<>(cluster.map(
                        known -> known.problems(id -> registry.join().flatMap(read -> read.absenceOf(id))))
                .orElseGet(() -> List.of(UNREACHABLE.of(failure.orElseThrow()))));
        if (!problems.isEmpty()) {
            problems.addAll(ofAddresses.stalls().stream()
                    .filter(stall -> !problems.contains(stall))
                    .distinct()
                    .toList());
        }
        if (!zooKeeper.orElse(true)) {
            problems.add(NO_QUORUM.of(target.local().orElseThrow().zooKeeperConnect()));
        }
        if (cluster.isPresent()) {
            awaitLockout(lockout, destination)
                    .ifPresent(found -> problems.add(LOCKOUT.of(LockoutText.fault(found), LockoutText.repair(found))));
        }
        List<HealthFinding> warnings =
                new ArrayList<>(cluster.map(ClusterHealth::warnings).orElse(List.of()));
        if (problems.isEmpty()) {
            registry.join()
                    .ifPresent(known -> warnings.addAll(unfitStandbys(known, cluster.orElseThrow(), destination)));
        }
        Optional<ZooKeeperServers> servers = pendingServers.join().map(asked -> asked.withReported(warnings));
        servers.ifPresent(known -> {
            warnings.removeIf(DownServers::isWarning);
            warnings.addAll(known.warnings());
        });
        return new Report(
                cluster.map(ClusterHealth::summary),
                problems,
                warnings,
                Document.of("controller", cluster.flatMap(ClusterHealth::controller))
                        .with("brokers", cluster.map(ClusterHealth::brokers))
                        .with(
                                "partitions",
                                cluster.map(known -> known.partitions().document()))
                        .with("zooKeeperReachable", zooKeeper),
                servers);
    }

    /** Asks the servers of the ZooKeeper that the user has named, or else of the brokers'. Empty without ZooKeeper. */
    private Optional<ZooKeeperServers> zooKeeperServers(ClientOptions.Target target) {
        if (target.local().filter(local -> local.runningZooKeepers().isEmpty()).isPresent()) {
            return Optional.empty();
        }
        ZkSecurity security = target.destination().settings().zooKeeper();
        Duration limit = shareOfTimeout(ZNODES_PERCENT);
        return Optional.of(options.zooKeeper()
                .or(() -> target.local().map(LocalCluster::zooKeeperConnect))
                .map(connect -> ZooKeeperServers.ask(connect, security, limit))
                .orElse(ZooKeeperServers.NONE)
                .orThoseOf(() -> brokersConnect(target), security, limit));
    }

    private Optional<String> brokersConnect(ClientOptions.Target target) {
        try {
            options.requireRunning(target);
            try (ClusterClient client = ClusterClient.connect(target.destination(), timeout)) {
                return Discovery.reachableConnect(client);
            }
        } catch (CommandFailure unknown) {
            return Optional.empty();
        }
    }

    /** Asks the controller-only nodes that the metadata does not list whether they could serve as controller. */
    private List<HealthFinding> unfitStandbys(Registry registry, ClusterHealth health, Destination destination) {
        List<String> addresses = registry.nodes().values().stream()
                .filter(Registry.Member::isControllerOnly)
                .flatMap(node -> node.listener().stream())
                .filter(node -> !health.live().contains(node.id()))
                .map(Contact::addressOf)
                .toList();
        return HealthReports.request(addresses, destination.settings(), shareOfTimeout(STANDBY_PERCENT))
                .warnings()
                .stream()
                .filter(warning -> warning.code().equals(UnfitController.KIND.code()))
                .toList();
    }

    /**
     * Reads the registrations and marks. If a broker is down, they may show that a start is not what it needs. In a
     * healthy cluster, they show the controller-only nodes.
     */
    private CompletableFuture<Optional<Registry>> registry(ClusterHealth health, ClientOptions.Target target) {
        if (health.down().isEmpty() && !health.problems().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return Background.start(
                        () -> read(target, Discovery::hasBrokersAccess, cluster -> Optional.of(Registry.read(cluster))))
                .orTimeout(shareOfTimeout(ZNODES_PERCENT).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Searches ZooKeeper for znodes of another identity, which would keep a broker from starting again. */
    private Optional<Lockout> lockout(ClientOptions.Target target) {
        return read(target, Discovery::hasReachableAcls, OperatedCluster::lockout);
    }

    /**
     * Reads from the ZooKeeper that the user has named, or else from that of the brokers if they show it to be
     * worthwhile.
     */
    private <T> Optional<T> read(
            ClientOptions.Target target,
            Predicate<ClusterClient> isWorthwhile,
            Function<OperatedCluster, Optional<T>> reading) {
        if (options.zooKeeper().isPresent()) {
            // The warning about the owners of the znodes already reports a ZooKeeper of another cluster.
            try (OperatedCluster cluster = options.openZooKeeperOf(target, timeout, difference -> {})) {
                return reading.apply(cluster);
            }
        }
        options.requireRunning(target);
        try (ClusterClient client = ClusterClient.connect(target.destination(), timeout)) {
            if (!isWorthwhile.test(client)) {
                return Optional.empty();
            }
            try (OperatedCluster cluster = Discovery.openZooKeeperOf(client)) {
                return reading.apply(cluster);
            }
        }
    }

    /**
     * Returns what the search has found in time. If it fails, this warns a user who has named ZooKeeper or has a login
     * for it.
     */
    private Optional<Lockout> awaitLockout(CompletableFuture<Optional<Lockout>> search, Destination destination) {
        Optional<String> failure = Background.failureOf(
                search.orTimeout(shareOfTimeout(ZNODES_PERCENT).toMillis(), TimeUnit.MILLISECONDS));
        if (failure.isEmpty()) {
            return search.join();
        }
        if (!hasWarnedOfOwners
                && (options.zooKeeper().isPresent()
                        || destination.settings().zooKeeper().hasIdentity())) {
            hasWarnedOfOwners = true;
            options.warn("the owners of the znodes were not checked (" + failure.get()
                    + "); run regent maintenance check before you stop a broker");
        }
        return Optional.empty();
    }

    private Duration shareOfTimeout(int percent) {
        return Duration.ofMillis(Math.max(1, timeout.toMillis() * percent / 100));
    }

    /** A server that has lost its quorum does not serve, so one is enough. */
    private boolean hasQuorum(LocalCluster local) {
        return local.runningZooKeepers().stream()
                .anyMatch(server -> ZooKeeperProbe.serves(
                        local.hostOf(server),
                        local.portOf(server),
                        (int) timeout.toMillis(),
                        local.clientSettings().zooKeeper()));
    }

    private static List<String> lines(Report report) {
        List<HealthFinding> problems = report.problems();
        List<HealthFinding> warnings = report.warnings();
        List<String> lines = new ArrayList<>();
        lines.add((problems.isEmpty() ? "Healthy" : "Unhealthy")
                + report.summary().map(text -> ": " + text).orElse("")
                + (warnings.isEmpty() ? "" : "; " + Units.count(warnings.size(), "warning")) + ".");
        problems.forEach(problem -> lines.add("  problem: " + problem.sentence()));
        warnings.forEach(warning -> lines.add("  warning: " + warning.sentence()));
        Stream.concat(problems.stream(), warnings.stream())
                .map(HealthFinding::runbook)
                .distinct()
                .forEach(entry -> lines.add("See " + entry));
        return lines;
    }

    private static Document document(Report report) {
        return Document.of("healthy", report.problems().isEmpty())
                .with("problems", HealthFinding.sentences(report.problems()))
                .with("warnings", HealthFinding.sentences(report.warnings()))
                .with("findings", HealthReports.documents(report.problems(), report.warnings()))
                .with(report.details());
    }
}
