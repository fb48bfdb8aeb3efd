package io.regent.cli.replicas;

import com.google.common.collect.Sets;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.Units;
import io.regent.cli.operations.BrokerIds;
import io.regent.cli.operations.BrokerQueries;
import io.regent.cli.operations.ClusterAccess;
import io.regent.cli.operations.OperatedCluster;
import io.regent.cli.operations.Output;
import io.regent.cli.operations.PlanReport;
import io.regent.common.Printable;
import io.regent.controller.core.planner.Goal;
import io.regent.controller.core.planner.Layout;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that say what is planned for: a running cluster, or files. Filled by the command line; one thread. */
final class PlanSource {
    @Option(
            names = "--from",
            paramLabel = "FILE",
            description =
                    "Plan without a cluster, from the present assignment in Kafka's reassignment JSON (- for standard input).")
    private Path from;

    @Option(
            names = "--brokers",
            paramLabel = "LIST",
            converter = BrokerList.Converter.class,
            description =
                    "With --from: the brokers, as 1,2,3 or with racks as 1:a,2:a,3:b. All others are emptied, but only --drain marks them.")
    private BrokerList brokers;

    @Option(
            names = "--sizes",
            paramLabel = "FILE",
            description =
                    "What \"kafka-log-dirs.sh --describe\" prints (default with a cluster: what its brokers report).")
    private Path sizes;

    /**
     * @param drain the brokers that the plan marks as drained
     * @param warnings sentences about what is not known
     */
    record Loaded(Layout layout, SortedSet<Integer> drain, List<String> warnings) {}

    /** Whether this file is one of the inputs. */
    boolean reads(Path file) {
        return Stream.of(from, sizes).filter(Objects::nonNull).anyMatch(input -> isSameFile(input, file));
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isRegularFile(one) && Files.exists(other) && Files.isSameFile(one, other);
        } catch (IOException e) {
            throw new CommandFailure("cannot compare " + one + " with " + other + ": " + e.getMessage(), e);
        }
    }

    /** @throws CommandFailure if the options contradict each other, or what they name cannot be read */
    Loaded load(ClusterAccess access, Set<Integer> drain, Goal.Measure measure) {
        requireConsistent(access, measure);
        Optional<Sizes> given = Optional.ofNullable(sizes).map(SizesReader::read);
        Loaded loaded = from == null ? ofCluster(access, drain, measure) : ofFile(drain);
        return given.map(each -> withSizes(loaded, each)).orElse(loaded);
    }

    private void requireConsistent(ClusterAccess access, Goal.Measure measure) {
        if (from == null) {
            if (brokers != null) {
                throw new CommandFailure(
                        "--brokers needs --from; a cluster has its own brokers, and --drain empties some of them");
            }
        } else if (access.isGiven()) {
            throw new CommandFailure(
                    "--from plans without a cluster; leave out --zookeeper, --dir and --command-config");
        } else if (brokers == null) {
            throw new CommandFailure("--from needs --brokers, such as 1,2,3 or with racks 1:a,2:a,3:b");
        } else if (measure == Goal.Measure.SIZE && sizes == null) {
            throw new CommandFailure("--by size needs --sizes, the output of kafka-log-dirs.sh --describe");
        } else if (from.equals(JsonFile.STANDARD_INPUT) && from.equals(sizes)) {
            throw new CommandFailure("only one of --from and --sizes can be standard input");
        }
    }

    private Loaded ofFile(Set<Integer> drain) {
        Layout layout = brokers.layoutOf(ReassignmentReader.current(from));
        requireKnown(drain, layout.brokers().keySet());
        return new Loaded(layout.with(drain, Layout.State.DRAINED), new TreeSet<>(drain), List.of());
    }

    private Loaded ofCluster(ClusterAccess access, Set<Integer> drain, Goal.Measure measure) {
        try (OperatedCluster cluster = access.open()) {
            OperationZnodes.Stored stored = cluster.read();
            ClusterImage read = cluster.image(stored.marks());
            requireKnown(drain, BrokerIds.known(read));
            OperatedCluster.WithMinIsr completed = cluster.withMinIsr(cluster.withOfflineReplicas(read));
            ClusterImage image = completed
                    .image()
                    .edit()
                    .setOperations(read.operations().withMarks(stored.marks().withDrained(drain)))
                    .image();
            List<String> warnings = new ArrayList<>();
            completed.gap().ifPresent(gap -> warnings.add("Cannot read " + gap + ", so the plan may violate it."));
            stored.openPlan()
                    .ifPresent(open -> warnings.add("Plan " + open.id()
                            + (PlanReport.isStuck(stored)
                                    ? " is stuck; applying a plan with moves replaces it."
                                    : " has not ended, so replicas are still moving; plan again when it has.")));
            Map<Integer, BrokerDisks> disks = sizes == null ? disks(cluster.disks(image), measure, warnings) : Map.of();
            image.brokers().keySet().stream()
                    .filter(id -> !image.offlineReplicas(id).isEmpty())
                    .forEach(id -> warnings.add("A log directory of broker " + id + " has failed, with "
                            + Units.count(image.offlineReplicas(id).size(), "replica") + "."));
            disks.forEach((id, reported) -> leftovers(id, reported, image).ifPresent(warnings::add));
            Set<PartitionId> refusing = cluster.refusingWrites(image);
            Layout layout = Layout.of(image, disks)
                    .withEach(each -> refusing.contains(each.id())
                            ? each.withMinIsr(each.origin().size())
                            : each);
            return new Loaded(layout, new TreeSet<>(drain), warnings);
        }
    }

    /** Kafka's brokers keep the logs of replicas that were moved away while they were down. */
    private static Optional<String> leftovers(int id, BrokerDisks reported, ClusterImage image) {
        long bytes = reported.logBytes().entrySet().stream()
                .filter(log ->
                        !image.assignment(log.getKey()).stored().replicas().contains(id))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return bytes == 0
                ? Optional.empty()
                : Optional.of("Broker " + id + " stores " + Units.bytes(bytes)
                        + " in logs that are not assigned to it, which the table leaves out.");
    }

    private static Map<Integer, BrokerDisks> disks(
            BrokerQueries.Responses<BrokerDisks> disks, Goal.Measure measure, List<String> warnings) {
        SortedMap<Integer, String> failures = disks.failures();
        if (!failures.isEmpty()) {
            String reason = "the sizes on " + Output.brokers(failures.keySet()) + " ("
                    + failures.firstEntry().getValue() + ")";
            if (measure == Goal.Measure.SIZE) {
                throw new CommandFailure(
                        Printable.of("--by size needs " + reason + "; give --sizes, or plan --by count"));
            }
            warnings.add("Cannot read " + reason + ", so the plan may fill a disk there.");
        }
        return disks.values();
    }

    private Loaded withSizes(Loaded loaded, Sizes given) {
        List<PartitionId> unknown = loaded.layout().partitions().stream()
                .map(Layout.Partition::id)
                .filter(id -> !given.logBytes().containsKey(id))
                .toList();
        List<String> warnings = new ArrayList<>(loaded.warnings());
        if (!unknown.isEmpty()) {
            if (unknown.size() == loaded.layout().partitions().size()) {
                throw new CommandFailure(Printable.of(sizes + " has the size of no partition, not even of "
                        + unknown.getFirst() + "; is it of another cluster?"));
            }
            warnings.add(sizes + " has no size for " + Units.count(unknown.size(), "partition") + " (the first is "
                    + unknown.getFirst() + "); the plan assumes 0 bytes.");
        }
        given.failedDirectories().forEach(directory -> warnings.add("The log directory " + directory + " has failed."));
        // A cluster reports its failed directories itself, and the file may be older.
        Layout layout = from == null ? loaded.layout() : given.addOfflineReplicasTo(loaded.layout());
        return new Loaded(given.addTo(layout), loaded.drain(), warnings);
    }

    private static void requireKnown(Set<Integer> drain, Set<Integer> known) {
        Set<Integer> unknown = Sets.difference(drain, known);
        if (!unknown.isEmpty()) {
            throw new CommandFailure(
                    "--drain names the unknown " + Output.brokers(unknown) + "; known are " + Output.brokers(known));
        }
    }
}
