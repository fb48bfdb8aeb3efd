package io.regent.broker.api.report;

import io.regent.broker.health.DownServers;
import io.regent.broker.health.StorageWaits;
import io.regent.broker.network.Access;
import io.regent.broker.replica.DamagedReplica;
import io.regent.common.HealthFinding;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What keeps partitions from taking writes, and what else is wrong, as far as one broker knows. Immutable.
 *
 * <p>Kafka's protocol has no request for this. So a broker adds the report to its ApiVersions response as a tagged
 * field, but only for the client software {@code regent-health}. Kafka's brokers answer that request without a report.
 * The request needs no right, so a report names no paths, and a topic only to a client that may describe it. A client
 * that has not finished its login gets no report.
 *
 * <p>Obstacles include a stalled disk, a leader that is fenced or not ready, and an ISR that is too small or has an
 * unreachable member. Each has a code and a count. {@code regent health} names the stall of a broker that has been
 * replaced only if that broker's address is among {@code --bootstrap-server}.
 *
 * @param stalled whether a disk of the broker has stalled. That is the only obstacle then
 * @param obstacles findings that name the broker; empty if it knows none
 * @param problems other faults of the cluster, which several brokers may report alike
 * @param warnings the same for faults that have affected no client lately
 * @param partitionWarnings warnings that name a partition. A client receives them among the other warnings
 * @param space the replicas whose disk is short of space
 * @param damaged the damaged replicas. A client also receives them among the problems and warnings
 * @param waiting the partitions of {@link StorageWaits}; empty except on the active controller
 * @param controllerObstacles the codes of what keeps the node from taking over as the controller; absent from Kafka's
 *     brokers
 * @param page the URL of the node's admin endpoint, if it has one and the client may describe the cluster
 */
public record HealthReport(
        boolean stalled,
        List<HealthFinding> obstacles,
        List<HealthFinding> problems,
        List<HealthFinding> warnings,
        List<PartitionWarning> partitionWarnings,
        ReplicaSpace space,
        List<DamagedReplica> damaged,
        Set<TopicPartition> waiting,
        Optional<List<String>> controllerObstacles,
        Optional<String> page) {
    /** One of the {@link #controllerObstacles}. The others are codes of {@code regent check}. */
    public static final String NO_CONTROLLER_ROLE = "no-controller-role";

    private static final HealthFinding.Kind STALL =
            new HealthFinding.Kind("disk-stalled", "the disk of broker {} has stalled, and has not recovered yet");
    private static final HealthFinding.Kind OMITTED = new HealthFinding.Kind(
            "warnings-omitted", "a broker has more warnings about partitions ({} not shown); see the brokers' logs");

    public record PartitionWarning(TopicPartition partition, HealthFinding finding) {}

    /** One cause can affect thousands of partitions, so a response names only this many and counts the rest. */
    static final int MAX_PARTITION_WARNINGS = 10;

    public static final HealthReport NONE = new HealthReport(false, List.of());

    private static final String SOFTWARE = "regent-health";
    private static final short FIRST_WITH_TAGS = 3;

    public HealthReport {
        obstacles = List.copyOf(obstacles);
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
        partitionWarnings = List.copyOf(partitionWarnings);
        damaged = List.copyOf(damaged);
        waiting = Set.copyOf(waiting);
    }

    public HealthReport(boolean stalled, List<HealthFinding> obstacles) {
        this(
                stalled,
                obstacles,
                List.of(),
                List.of(),
                List.of(),
                ReplicaSpace.AMPLE,
                List.of(),
                Set.of(),
                Optional.empty(),
                Optional.empty());
    }

    public static HealthReport ofStall(int brokerId) {
        return new HealthReport(true, List.of(STALL.of(brokerId)));
    }

    public static ApiVersionsRequest request() {
        return new ApiVersionsRequest(
                new ApiVersionsRequestData().setClientSoftwareName(SOFTWARE).setClientSoftwareVersion("1"),
                FIRST_WITH_TAGS);
    }

    public static boolean isWantedBy(ApiVersionsRequest request) {
        return SOFTWARE.equals(request.data().clientSoftwareName());
    }

    /** Adds findings that do not concern the writes to a partition. */
    public HealthReport with(List<HealthFinding> moreProblems, List<HealthFinding> moreWarnings) {
        return new HealthReport(
                stalled,
                obstacles,
                Stream.concat(problems.stream(), moreProblems.stream()).toList(),
                Stream.concat(warnings.stream(), moreWarnings.stream()).toList(),
                partitionWarnings,
                space,
                damaged,
                waiting,
                controllerObstacles,
                page);
    }

    /** Adds warnings that only a client with the right to describe the partition's topic receives. */
    public HealthReport withPartitionWarnings(Map<TopicPartition, HealthFinding> found) {
        Stream<PartitionWarning> more = found.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .map(partition -> new PartitionWarning(partition, found.get(partition)));
        return new HealthReport(
                stalled,
                obstacles,
                problems,
                warnings,
                Stream.concat(partitionWarnings.stream(), more).toList(),
                space,
                damaged,
                waiting,
                controllerObstacles,
                page);
    }

    public HealthReport withSpace(ReplicaSpace found) {
        return new HealthReport(
                stalled,
                obstacles,
                problems,
                warnings,
                partitionWarnings,
                found,
                damaged,
                waiting,
                controllerObstacles,
                page);
    }

    public HealthReport withDamaged(List<DamagedReplica> found) {
        return new HealthReport(
                stalled,
                obstacles,
                problems,
                warnings,
                partitionWarnings,
                space,
                found,
                waiting,
                controllerObstacles,
                page);
    }

    public HealthReport withWaiting(Set<TopicPartition> found) {
        return new HealthReport(
                stalled,
                obstacles,
                problems,
                warnings,
                partitionWarnings,
                space,
                damaged,
                found,
                controllerObstacles,
                page);
    }

    public HealthReport withControllerObstacles(Optional<List<String>> codes) {
        return new HealthReport(
                stalled, obstacles, problems, warnings, partitionWarnings, space, damaged, waiting, codes, page);
    }

    public HealthReport withPage(Optional<String> url) {
        return new HealthReport(
                stalled,
                obstacles,
                problems,
                warnings,
                partitionWarnings,
                space,
                damaged,
                waiting,
                controllerObstacles,
                url);
    }

    /** Returns all findings. One that is both a problem and a warning appears once. */
    public List<HealthFinding> findings() {
        return Stream.concat(
                        Stream.of(
                                        obstacles,
                                        problems,
                                        warnings,
                                        damageProblems(topic -> true),
                                        damageWarnings(topic -> true))
                                .flatMap(List::stream),
                        partitionWarnings.stream().map(PartitionWarning::finding))
                .distinct()
                .toList();
    }

    /** Returns the report as a client with all rights receives it. */
    public HealthReport unrestricted() {
        return visible(topic -> true, true);
    }

    public void addTo(ApiVersionsResponseData response, Access access) {
        // During a stall an event loop builds the response, and it must not wait for an authorizer.
        HealthTags.write(stalled ? visible(topic -> false, false) : visibleTo(access.unaudited()), response);
    }

    /** Whether the response has a report, which shows that it comes from Regent. */
    public static boolean isIn(ApiVersionsResponseData response) {
        return HealthTags.areIn(response);
    }

    public static HealthReport in(ApiVersionsResponseData response) {
        return HealthTags.read(response);
    }

    private HealthReport visibleTo(Access access) {
        List<HealthFinding> all = findings();
        List<String> topics = Stream.of(
                        all.stream().flatMap(finding -> finding.topics().stream()),
                        partitionWarnings.stream()
                                .map(warning -> warning.partition().topic()),
                        damaged.stream().map(replica -> replica.partition().topic()),
                        waiting.stream().map(TopicPartition::topic),
                        space.shortReplicas().stream().map(TopicPartition::topic))
                .flatMap(names -> names)
                .distinct()
                .toList();
        return visible(
                access.allowsEach(AclOperation.DESCRIBE, ResourceType.TOPIC, topics, topic -> topic),
                (page.isPresent()
                                || all.stream()
                                        .anyMatch(finding ->
                                                !finding.clients().isEmpty() || DownServers.hasAddress(finding)))
                        && access.allowsOnCluster(AclOperation.DESCRIBE));
    }

    private HealthReport visible(Predicate<String> describable, boolean describesCluster) {
        UnaryOperator<HealthFinding> restricted =
                finding -> (describesCluster ? finding : DownServers.withoutAddress(finding))
                        .withTopics(
                                finding.topics().stream().filter(describable).toList())
                        .withClients(describesCluster ? finding.clients() : List.of());
        return new HealthReport(
                        stalled,
                        obstacles.stream().map(restricted).toList(),
                        problems.stream().map(restricted).toList(),
                        Stream.concat(warnings.stream().map(restricted), partitionWarningsOf(describable))
                                .toList(),
                        List.of(),
                        space.ofTopics(describable),
                        damaged.stream()
                                .filter(replica ->
                                        describable.test(replica.partition().topic()))
                                .toList(),
                        waiting.stream()
                                .filter(partition -> describable.test(partition.topic()))
                                .collect(Collectors.toSet()),
                        controllerObstacles,
                        page.filter(url -> describesCluster))
                .with(damageProblems(describable), damageWarnings(describable));
    }

    private List<HealthFinding> damageProblems(Predicate<String> describable) {
        return DamagedReplica.findings(damaged, /* problems= */ true, describable);
    }

    private List<HealthFinding> damageWarnings(Predicate<String> describable) {
        return DamagedReplica.findings(damaged, /* problems= */ false, describable);
    }

    private Stream<HealthFinding> partitionWarningsOf(Predicate<String> describable) {
        List<HealthFinding> visible = partitionWarnings.stream()
                .filter(warning -> describable.test(warning.partition().topic()))
                .map(PartitionWarning::finding)
                .toList();
        int omitted = visible.size() - MAX_PARTITION_WARNINGS;
        return omitted <= 0
                ? visible.stream()
                : Stream.concat(visible.stream().limit(MAX_PARTITION_WARNINGS), Stream.of(OMITTED.of(omitted)));
    }
}
