package io.regent.lab.drill;

import static io.regent.admin.common.CommandFailure.requireWithin;

import com.sun.management.UnixOperatingSystemMXBean;
import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.UnitOptions;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Past;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.Need;
import io.regent.lab.drill.fault.Victim;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.Site;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of all commands that run drills: size of the cluster, load, and victim.
 *
 * <p>Filled by the command line; one thread.
 */
final class DrillOptions {
    private static final int DEFAULT_BROKERS = 3;
    static final int MAX_BROKERS = 64;
    private static final int ENSEMBLE = 3;
    private static final int MAX_ZOOKEEPERS = 7;
    private static final int DEFAULT_MIN_ISR = 2;
    private static final int VOTERS_FOR_TWO_KILLS = 5;
    private static final int DEFAULT_PARTITIONS = 12;
    private static final int MAX_PARTITIONS = 10_000;
    private static final long MAX_RATE = 1_000_000;

    /** With more brokers for each core, the usual load alone would leave no processor time for a failover. */
    private static final int CROWDED_FROM_PER_CORE = 8;

    private static final long CROWDED_RATE_PER_PARTITION = 2;
    private static final long SHORT_LIMIT_MS = 1_000;
    private static final List<String> FAULTS_WITH_SHORT_LIMITS =
            List.of("stop", "znode", "zookeeper", "restart", "session");

    /** Each partition adds idle fetches between brokers. These are enough for a coordinator for each group. */
    private static final int CROWDED_OFFSETS_PARTITIONS = 6;

    /** All brokers compile the code for their first requests at the same time. */
    private static final Duration CROWDED_PAUSE = Duration.ofSeconds(45);

    private final int cores;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description =
                    "Number of brokers in the temporary cluster (default: 3; 4 for a fault that needs a spare one; 6 for --fault zone).")
    private Integer brokers;

    @Option(
            names = "--zookeepers",
            paramLabel = "N",
            description =
                    "Number of ZooKeeper servers in the temporary cluster (default: 1, or 3 for --fault zookeeper, host and zone).")
    private Integer zooKeepers;

    /** The choices of {@link EnsembleTimes}, as named on the command line. */
    enum Times {
        recommended,
        usual
    }

    @Option(
            names = "--zookeeper-times",
            paramLabel = "TIMES",
            description =
                    "The timing settings of a ZooKeeper ensemble: recommended (those of the production guide) or usual (tickTime=2000, syncLimit=5) (default: recommended).")
    private Times times;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions of the topic (default: 12, or one per broker if there are more brokers).")
    private Integer partitions;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            defaultValue = "3",
            description = "Replicas of each partition (default: 3).")
    private short replicationFactor;

    @Option(
            names = "--min-insync-replicas",
            paramLabel = "N",
            description =
                    "The topic's min.insync.replicas (default: 2; 1 for --fault second-kill and double-kill with three replicas).")
    private Integer minInsyncReplicas;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Records per second across all partitions (default: 50 per partition; 2 with eight or more brokers for each core and limits above 1s).")
    private Long rate;

    @Option(
            names = "--acks",
            paramLabel = "ACKS",
            defaultValue = "all",
            description = "The acks of the drill's producer: all or 1 (default: all). With 1 it is not idempotent, and"
                    + " Kafka's brokers can lose acknowledged records, which fails the drill.")
    private Acks acks;

    @Option(
            names = "--transactions",
            description = "Also run transactional transfers between partitions, and verify that each order is processed"
                    + " exactly once, the total is unchanged, and no aborted record is visible.")
    private boolean transactions;

    @Option(
            names = "--past",
            paramLabel = "SIZE",
            converter = Past.Converter.class,
            description =
                    "Preload the temporary cluster with data, as in partitions=500,bytes=100MB,commits=60000. The value 'used' stands for 4,000 partitions, 1 GB of records and six million"
                            + " committed offsets. To change one of these, write used,bytes=5GB.")
    private Past past;

    @Option(
            names = "--no-applications",
            description =
                    "Do not measure the pauses of an application's clients. The load is then lighter, and a hang or a network partition ends without waiting for"
                            + " those clients to time out.")
    private boolean noApplications;

    /** The values of the consumers' {@code group.protocol}. */
    enum GroupProtocol {
        classic,
        consumer
    }

    @Option(
            names = "--group-protocol",
            paramLabel = "NAME",
            defaultValue = "classic",
            description =
                    "classic or consumer (default: classic). With consumer, also run groups of that protocol (KIP-848), make"
                            + " their coordinator the default victim, and verify that no member loses a partition and no assignment is lost.")
    private GroupProtocol groupProtocol;

    @Mixin
    private FaultOptions fault;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = UnitOptions.SecondsConverter.class,
            defaultValue = "120",
            description = "How long to wait for the cluster to recover (default: 2m)." + UnitOptions.SECONDS_HELP)
    private Duration timeout;

    @Option(names = "--secure", description = SystemOptions.SECURE)
    private boolean secure;

    @Option(names = "--keep", description = "Keep the directory of the temporary cluster, including its logs.")
    private boolean keep;

    DrillOptions() {
        this(Runtime.getRuntime().availableProcessors());
    }

    DrillOptions(int cores) {
        this.cores = cores;
    }

    /**
     * What the drill does to its cluster.
     *
     * @param kills how often the fault of the command line happens, or null for its own number
     * @param file the faults of a file, which then replace that of the command line
     * @throws CommandFailure naming the wrong option
     */
    DrillPlan plan(Integer kills, Optional<DrillFile> file) {
        requireWithin("--timeout", timeout, Duration.ofMillis(1), FaultOptions.MAX_TIME);
        fault.setDefaultVictim(usesConsumerProtocol() ? "coordinator" : "controller");
        if (isCrowded()) {
            fault.setDefaultPause(CROWDED_PAUSE);
        }
        List<DrillStep> steps =
                file.isEmpty() ? List.of(fault.step(kills, fault)) : file.get().steps(fault);
        return new DrillPlan(steps, timeout.toMillis());
    }

    /**
     * Checks the load.
     *
     * @param brokers how many there are, as far as the drill knows
     * @throws CommandFailure naming the wrong option
     */
    void checkLoad(int brokers) {
        requireWithin("--partitions", partitions(), 1, MAX_PARTITIONS);
        requireWithin("--rate", rate == null ? 1 : rate, 1, MAX_RATE);
        requireWithin("--replication-factor", replicationFactor, 1, brokers);
        requireWithin(
                "--min-insync-replicas",
                minInsyncReplicas == null ? DEFAULT_MIN_ISR : minInsyncReplicas,
                1,
                replicationFactor);
    }

    /**
     * The cluster that the drill has to start for its faults.
     *
     * @param failingDisks whether log directories fail before some of the faults
     * @throws CommandFailure naming the wrong option
     */
    ClusterShape shape(DrillPlan plan, boolean failingDisks, Map<String, String> overrides) {
        ClusterShape.Layout layout = needs(plan, Need.RACKS)
                ? ClusterShape.Layout.RACKS
                : needs(plan, Need.HOSTS) ? ClusterShape.Layout.HOSTS : ClusterShape.Layout.APART;
        int size = brokers != null ? brokers : defaultBrokers(plan);
        int servers =
                zooKeepers != null ? zooKeepers : needs(plan, Need.ENSEMBLE) || needs(plan, Need.HOSTS) ? ENSEMBLE : 1;
        boolean smallDisk = needs(plan, Need.SMALL_DISK);
        requireWithin("--brokers", size, 1, MAX_BROKERS);
        requireWithin("--zookeepers", servers, 1, MAX_ZOOKEEPERS);
        optionThatNeeds(plan, Need.TWO_SPARE_REPLICAS)
                .ifPresent(option -> checkTwoKills(option, size, minInsyncReplicas(plan)));
        checkLoad(size);
        if (past != null && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            // The brokers inherit this process's limit.
            past.requireFiles(replicationFactor, size, system.getMaxFileDescriptorCount());
        }
        plan.steps().forEach(step -> requireWithin("--victims", step.fault().victims(), 1, size));
        for (DrillStep step : plan.steps()) {
            if (step.victim() instanceof Victim.Broker victim && (victim.id() < 1 || victim.id() > size)) {
                throw new CommandFailure("--victim " + victim.id()
                        + " is not a broker of the temporary cluster, whose ids are 1 to " + size);
            }
        }
        checkEnsemble(plan, size, servers);
        if (failingDisks && smallDisk) {
            throw new CommandFailure("--failing-disks cannot be used with --fault disk");
        }
        if ((failingDisks || smallDisk) && replicationFactor < 2) {
            throw new CommandFailure((failingDisks ? "--failing-disks" : "--fault disk")
                    + " needs a --replication-factor of at least 2");
        }
        if (needs(plan, Need.PLANS)) {
            checkDrain(size);
        }
        if (needs(plan, Need.SPARE_BROKER) && size <= replicationFactor) {
            throw new CommandFailure(
                    "--fault reassign needs more brokers than replicas: use --brokers " + (replicationFactor + 1));
        }
        return new ClusterShape(
                size,
                servers,
                failingDisks || smallDisk ? 2 : 1,
                needs(plan, Need.LINKS),
                smallDisk,
                needs(plan, Need.SLOW_DISKS),
                needs(plan, Need.PROBES),
                secure,
                settings(plan, overrides),
                keep,
                layout,
                times == Times.usual ? EnsembleTimes.USUAL : EnsembleTimes.RECOMMENDED);
    }

    private Map<String, String> settings(DrillPlan plan, Map<String, String> overrides) {
        Map<String, String> settings = new LinkedHashMap<>(overrides);
        if (usesConsumerProtocol()) {
            // By default a group gets one new assignment a second, and most faults would fall between two rebalances.
            settings.putIfAbsent("group.consumer.assignment.interval.ms", "0");
        }
        if (isCrowded()) {
            settings.putIfAbsent("offsets.topic.num.partitions", Integer.toString(CROWDED_OFFSETS_PARTITIONS));
        }
        if (needs(plan, Need.TWO_SPARE_REPLICAS)) {
            // The transaction log has three replicas, whatever the drill's topic has.
            settings.putIfAbsent("transaction.state.log.min.isr", "1");
        }
        return settings;
    }

    private boolean usesConsumerProtocol() {
        return groupProtocol == GroupProtocol.consumer;
    }

    /**
     * @param remedy how to choose another system with this command
     * @throws CommandFailure when the groups need a protocol that Apache Kafka does not have in ZooKeeper mode
     */
    void requireClassicGroups(String remedy) {
        if (usesConsumerProtocol()) {
            throw new CommandFailure(
                    "--group-protocol consumer cannot be used with Apache Kafka in ZooKeeper mode: " + remedy);
        }
    }

    private static int defaultBrokers(DrillPlan plan) {
        if (needs(plan, Need.RACKS)) {
            return 2 * Site.RACKS;
        }
        return needs(plan, Need.SPARE_BROKER) ? DEFAULT_BROKERS + 1 : DEFAULT_BROKERS;
    }

    private void checkEnsemble(DrillPlan plan, int size, int servers) {
        if (times != null && servers == 1) {
            throw new CommandFailure("--zookeeper-times needs an ensemble: use --zookeepers " + ENSEMBLE);
        }
        for (DrillStep step : plan.steps()) {
            String option = "--fault " + step.fault().name();
            if (step.fault().needs().contains(Need.ENSEMBLE) && servers < ENSEMBLE) {
                throw new CommandFailure(option + " needs an ensemble: use --zookeepers " + ENSEMBLE);
            }
            if (step.fault() instanceof LostSite lost) {
                // No site is larger than the first.
                Site largest = lost.around(1, size, servers);
                if (2 * largest.servers().size() >= servers) {
                    throw new CommandFailure(
                            option + " would leave ZooKeeper without a quorum: use --zookeepers " + ENSEMBLE);
                }
                if (size < servers) {
                    throw new CommandFailure(
                            option + " needs a broker on the host of each ZooKeeper server: use --brokers " + servers);
                }
            }
        }
    }

    private void checkTwoKills(String option, int size, int minIsr) {
        int left = replicationFactor - 2;
        if (size <= 2) {
            throw new CommandFailure(option + " would leave no broker: use --brokers 3");
        }
        if (left < 1) {
            throw new CommandFailure(option + " would leave partitions without a replica: use --replication-factor 3");
        }
        if (left < minIsr) {
            throw new CommandFailure(option + " leaves " + left + " of " + replicationFactor
                    + " replicas, too few to accept writes: use --min-insync-replicas " + left + ", or more replicas");
        }
    }

    private int minInsyncReplicas(DrillPlan plan) {
        if (minInsyncReplicas != null) {
            return minInsyncReplicas;
        }
        return needs(plan, Need.TWO_SPARE_REPLICAS)
                ? Math.min(replicationFactor - 2, DEFAULT_MIN_ISR)
                : DEFAULT_MIN_ISR;
    }

    private void checkDrain(int size) {
        // The internal topics have three replicas, whatever the drill's topic has.
        int least = Math.max(DEFAULT_BROKERS, replicationFactor) + 1;
        if (size < least) {
            throw new CommandFailure(
                    "--fault drain needs more brokers than any topic has replicas: use --brokers " + least);
        }
    }

    /**
     * @param remedy how to choose Regent with this command
     * @throws CommandFailure when a fault needs a feature of Regent that Apache Kafka does not have
     */
    static void requirePossibleOnKafka(DrillPlan plan, String remedy) {
        if (needs(plan, Need.PLANS)) {
            throw new CommandFailure(
                    "--fault drain needs Regent's controller, since Apache Kafka's does not execute plans: " + remedy);
        }
        if (needs(plan, Need.PROBES)) {
            throw new CommandFailure(
                    "--by probe needs Regent's brokers, since Apache Kafka's have no in-sync probe: " + remedy);
        }
        if (needs(plan, Need.MAINTENANCE)) {
            throw new CommandFailure(
                    "--by maintenance needs Regent's controller, since Apache Kafka's ignores maintenance: " + remedy);
        }
    }

    /** @throws CommandFailure when a fault or an option needs a ZooKeeper, which KRaft mode does not have */
    void requireNoZooKeeper(DrillPlan plan) {
        for (DrillStep step : plan.steps()) {
            if (step.fault().needs().contains(Need.ZOOKEEPER)) {
                throw new CommandFailure(
                        "--fault " + step.fault().name() + " needs ZooKeeper and cannot be used in KRaft mode");
            }
        }
        if (secure) {
            throw new CommandFailure(SystemOptions.NO_SECURE_KRAFT);
        }
        if (zooKeepers != null && !needs(plan, Need.HOSTS)) {
            throw new CommandFailure("--zookeepers cannot be used in KRaft mode");
        }
        optionThatNeeds(plan, Need.TWO_SPARE_REPLICAS).ifPresent(option -> {
            boolean onHosts = needs(plan, Need.HOSTS);
            Integer voters = onHosts ? zooKeepers : brokers;
            if (voters == null || voters < VOTERS_FOR_TWO_KILLS) {
                throw new CommandFailure(option + " would leave KRaft's controllers without a quorum: use "
                        + (onHosts ? "--zookeepers " : "--brokers ") + VOTERS_FOR_TWO_KILLS);
            }
        });
    }

    private static Optional<String> optionThatNeeds(DrillPlan plan, Need need) {
        return plan.steps().stream()
                .map(DrillStep::fault)
                .filter(fault -> fault.needs().contains(need))
                .map(fault -> "--fault " + fault.name())
                .findFirst();
    }

    private static boolean needs(DrillPlan plan, Need need) {
        return optionThatNeeds(plan, need).isPresent();
    }

    /** Whether {@code --zookeepers} was given. */
    boolean choosesZooKeepers() {
        return zooKeepers != null;
    }

    /** Whether {@code --zookeeper-times} was given. */
    boolean choosesTimes() {
        return times != null;
    }

    boolean secure() {
        return secure;
    }

    boolean keep() {
        return keep;
    }

    /** Timeouts matter only while a broker is silent, so only such faults get clients with shorter ones too. */
    ApplicationPlan applications(DrillPlan plan) {
        boolean silent = plan.steps().stream().anyMatch(step -> step.fault().effect() == Fault.Effect.SILENCE);
        List<ClientProfile> profiles = silent ? List.of(ClientProfile.values()) : List.of(ClientProfile.DEFAULT);
        return new ApplicationPlan(noApplications ? List.of() : profiles, Optional.ofNullable(past));
    }

    /** By default every broker leads a partition, so that any victim interrupts writes. */
    private int partitions() {
        if (partitions != null) {
            return partitions;
        }
        return brokers == null ? DEFAULT_PARTITIONS : Math.clamp(brokers, DEFAULT_PARTITIONS, MAX_BROKERS);
    }

    private boolean isCrowded() {
        return brokers != null && brokers >= CROWDED_FROM_PER_CORE * cores;
    }

    /** A measured wait includes the time between two records, so the light load alone would use up a short limit. */
    private static boolean hasShortLimit(DrillStep step) {
        return step.expectedMs().isPresent()
                ? step.expectedMs().getAsLong() <= SHORT_LIMIT_MS
                : FAULTS_WITH_SHORT_LIMITS.contains(step.fault().name());
    }

    private long defaultRate(DrillPlan plan) {
        boolean isLight = isCrowded() && plan.steps().stream().noneMatch(DrillOptions::hasShortLimit);
        return partitions() * (isLight ? CROWDED_RATE_PER_PARTITION : DrillWorkload.DEFAULT_RATE_PER_PARTITION);
    }

    /** A workload with a new topic at each call. */
    DrillWorkload workload(DrillPlan plan) {
        return DrillWorkload.onNewTopic(
                partitions(),
                replicationFactor,
                minInsyncReplicas(plan),
                rate == null ? defaultRate(plan) : rate,
                acks,
                transactions,
                usesConsumerProtocol());
    }
}
