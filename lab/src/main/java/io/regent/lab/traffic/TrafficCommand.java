package io.regent.lab.traffic;

import static io.regent.cli.common.CommandFailure.requireWithin;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.BrokerJvm;
import io.regent.cli.node.RegentLauncher;
import io.regent.lab.drill.SystemOptions;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.DrilledSystem.OnZooKeeper;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaJars;
import io.regent.lab.node.KafkaLauncher;
import io.regent.lab.report.Report;
import io.regent.lab.report.TextRenderer;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent compare traffic}: starts a cluster of each system, and measures them in turns. */
@Command(
        name = "traffic",
        description = {
            "Measure how fast brokers serve producers, consumers, transactions and offset commits.",
            "Each system runs its own cluster, with the JVM flags of its start script. The systems take"
                    + " turns, so that changes in the machine's speed affect all of them equally. Records have 1,000 bytes, and are written with"
                    + " acks=all to six partitions that have a replica on each broker."
        })
public final class TrafficCommand implements Callable<Integer> {
    private static final int MAX_ROUNDS = 1_000;
    private static final int MAX_BROKERS = 9;

    /** A second writes some hundred megabytes for each replica, which stay until the round ends. */
    private static final int MAX_SECONDS = 30;

    private static final Map<String, String> SETTINGS =
            Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "0");

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Measured rounds (default: 5).")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "3",
            description = "Unmeasured warm-up rounds, in which the JVMs compile their code (default: 3).")
    private int warmUpRounds;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "2",
            description = "How long each figure is measured in a round (default: 2).")
    private int seconds;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Brokers of each system (default: 1).")
    private int brokers;

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "An unpacked Kafka 3.x distribution, or a directory with its jars.")
    private Path kafkaHome;

    @Option(
            names = "--regent-home",
            paramLabel = "DIR",
            description = "Also measure the Regent of this package or built source checkout; may be repeated.")
    private List<Path> regentHomes = new ArrayList<>();

    @Option(names = "--scraped", description = "Also measure a Regent whose /metrics is scraped every second.")
    private boolean scraped;

    @Option(names = "--secure", description = SystemOptions.SECURE)
    private boolean secure;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        requireWithin("--rounds", rounds, 1, MAX_ROUNDS);
        requireWithin("--warm-up", warmUpRounds, 0, MAX_ROUNDS);
        requireWithin("--seconds", seconds, 1, MAX_SECONDS);
        requireWithin("--brokers", brokers, 1, MAX_BROKERS);
        if (scraped && brokers > 1) {
            throw new CommandFailure("--scraped measures a single broker and cannot be used with --brokers");
        }
        PrintWriter out = spec.commandLine().getOut();
        ClusterShape shape = new ClusterShape(brokers, 1, 1, false, false, secure, SETTINGS, false);
        Map<String, OwnCluster> clusters = new LinkedHashMap<>();
        try (Scraper scraper = new Scraper()) {
            List<DrilledSystem> systems = systems(out);
            for (DrilledSystem system : systems) {
                clusters.computeIfAbsent(system.name(), name -> system.start(shape, out::println));
            }
            if (scraped) {
                clusters.put("Regent, scraped", scraper.start(systems.getFirst(), secure, SETTINGS, out::println));
            }
            TextRenderer.lines(measure(clusters, out)).forEach(out::println);
            clusters.values()
                    .iterator()
                    .next()
                    .clientSettings()
                    .description()
                    .ifPresent(security -> out.println("All clusters were " + security + "."));
        } finally {
            clusters.values().forEach(OwnCluster::close);
        }
        return 0;
    }

    private List<DrilledSystem> systems(PrintWriter out) {
        List<DrilledSystem> systems = new ArrayList<>();
        systems.add(new OnZooKeeper("Regent", new RegentLauncher(BrokerJvm.regentsOwn())));
        regentHomes.stream().map(OtherRegent::in).forEach(other -> systems.add(new OnZooKeeper(other.name(), other)));
        KafkaLauncher kafka =
                new KafkaLauncher(kafkaHome == null ? KafkaJars.fetched(out) : kafkaHome, BrokerJvm.KAFKAS_OWN);
        systems.add(new OnZooKeeper("Kafka " + kafka.version(), kafka));
        return systems;
    }

    private Report measure(Map<String, OwnCluster> clusters, PrintWriter out) throws InterruptedException {
        SequencedMap<String, List<Map<TrafficFigure, Long>>> measured = new LinkedHashMap<>();
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            out.println(round < 1 ? "Warming up" : "Round " + round + " of " + rounds);
            for (var system : clusters.entrySet()) {
                Map<TrafficFigure, Long> figures = measureOnce(system.getKey(), system.getValue());
                if (round >= 1) {
                    measured.computeIfAbsent(system.getKey(), name -> new ArrayList<>())
                            .add(figures);
                }
            }
        }
        return TrafficReport.of(measured);
    }

    private Map<TrafficFigure, Long> measureOnce(String name, OwnCluster cluster) throws InterruptedException {
        try (TrafficRound round =
                new TrafficRound(cluster.clients(), cluster::brokersCpuMs, Duration.ofSeconds(seconds))) {
            return round.measure(brokers);
        } catch (ExecutionException | KafkaException e) {
            throw new CommandFailure("a client of " + name + " failed: " + e.getMessage(), e);
        }
    }
}
