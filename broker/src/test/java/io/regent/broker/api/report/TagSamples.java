package io.regent.broker.api.report;

import io.regent.broker.network.usage.ClientIdentity;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientUsage;
import io.regent.broker.network.usage.ClientUsage.TopicUse;
import io.regent.broker.replica.ConditionTags;
import io.regent.broker.replica.DamagedReplica;
import io.regent.broker.replica.OffsetTags;
import io.regent.common.HealthFinding;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.link.transport.LogDirsFormat;
import io.regent.controller.link.transport.StandbyTag;
import io.regent.controller.link.transport.SuspectedBrokersTag;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.LeaderAndIsrRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.StopReplicaRequestData;
import org.apache.kafka.common.message.StopReplicaResponseData;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.StopReplicaResponse;

/**
 * Holds a value for each of Regent's tagged fields, with the product's code that writes and reads it. The samples know
 * no numbers, so they also show what the jars of a release write. A released sample's name and value never change.
 */
final class TagSamples {
    private static final long OFFSET = 0x0102_0304_0506_0708L;
    private static final short LOG_DIRS_VERSION = 4;
    private static final short STOP_REPLICA_VERSION = 3;
    private static final TopicPartition PARTITION = new TopicPartition("orders", 7);

    private static final HealthReport STALL = new HealthReport(true, findings("stall"));
    private static final HealthReport HEALTH = new HealthReport(false, findings("obstacle"))
            .with(findings("problem"), findings("warning"))
            .withSpace(new ReplicaSpace(true, Set.of(PARTITION)))
            .withControllerObstacles(Optional.of(List.of("first-code", "second-code")));

    // Only the values have this finding, because the wording of names in a sentence is not promised.
    private static final HealthFinding WITH_NAMES = new HealthFinding(
            new HealthFinding.Kind("named", "named {}"), List.of("value"), List.of("topic"), List.of("client"));

    private static final Optional<String> PAGE = Optional.of("https://broker-1.example:8080/");
    private static final List<DamagedReplica> DAMAGE =
            List.of(new DamagedReplica(3, PARTITION, List.of("10-19", "40-49"), true));

    private static final ClientReport CLIENTS = new ClientReport.Listing(
            1,
            2,
            3,
            4,
            List.of(new ClientUsage(
                    new ClientIdentity("User:a", "billing", "192.0.2.1", "java", "3.9.2"),
                    5,
                    6,
                    7,
                    8,
                    List.of(-1, 1),
                    List.of(new TopicUse("written", 9)),
                    List.of(new TopicUse("read", 10)),
                    true,
                    List.of("Produce v1"))));

    private static final Map<PartitionId, Readiness> READINESS = Map.of(
            new PartitionId("a", 0), Readiness.READY,
            new PartitionId("a", 1), Readiness.BEHIND,
            new PartitionId("a", 2), Readiness.UNFIT,
            new PartitionId("a", 3), Readiness.NOT_LEADER);
    private static final HandoverQuestion QUESTION = question();

    /**
     * One field in one direction.
     *
     * @param tag the name of its constant in {@code RegentTag}
     * @param empty creates the structure that carries the field
     * @param writer adds the field, and no other
     * @param meaning what the reader must return for a structure with the field
     */
    record Sample<M extends Message>(
            String tag, Supplier<M> empty, Consumer<M> writer, Function<M, ?> reader, Object meaning) {

        /** Returns the tag's name and its message, such as {@code FOLLOWER_SHORT FetchRequest}. */
        String name() {
            String structure = empty.get().getClass().getName();
            return tag + " " + structure.replaceFirst(".*\\.(\\w+(Request|Response))Data.*", "$1");
        }

        /** Returns the line of the table for what the product writes: the name, the number and the bytes. */
        String line() {
            M message = empty.get();
            writer.accept(message);
            RawTaggedField field = message.unknownTaggedFields().getFirst();
            return "%s %s [%s]".formatted(name(), field.tag(), HexFormat.of().formatHex(field.data()));
        }

        Object read(RawTaggedField field) {
            M message = empty.get();
            message.unknownTaggedFields().add(field);
            return reader.apply(message);
        }
    }

    private TagSamples() {}

    static List<Sample<?>> all() {
        return Stream.of(ofHealth(), ofOtherApiVersions(), ofReplicas(), ofLogDirs(), ofHandovers(), ofRoles())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Sample<?>> ofHealth() {
        return List.of(
                apiVersions(
                        "HEALTH_STALL",
                        response -> addField(STALL, 0, response),
                        response -> {
                            // A stall is read only from a response that has the values.
                            addField(STALL, 1, response);
                            return HealthReport.in(response);
                        },
                        STALL),
                health(
                        "HEALTH_VALUES",
                        HEALTH.with(List.of(WITH_NAMES), List.of()),
                        0,
                        report -> List.of(report.obstacles(), report.problems(), report.warnings(), report.space())),
                apiVersions(
                        "CONTROLLER_OBSTACLES",
                        response -> addField(HEALTH, 1, response),
                        response -> {
                            // These codes are read only from a response that has the values.
                            addField(HEALTH, 0, response);
                            return HealthReport.in(response).controllerObstacles();
                        },
                        HEALTH.controllerObstacles()),
                health("ADMIN_PAGE", HEALTH.withPage(PAGE), 2, HealthReport::page),
                health("HEALTH_DAMAGE", HEALTH.withDamaged(DAMAGE), 2, HealthReport::damaged),
                health("HEALTH_WAITING", HEALTH.withWaiting(Set.of(PARTITION)), 2, HealthReport::waiting));
    }

    private static List<Sample<?>> ofOtherApiVersions() {
        return List.of(
                apiVersions("NODE_VERSION", it -> VersionTag.addTo(it, "1.2.0"), VersionTag::in, Optional.of("1.2.0")),
                apiVersions("TIME_OF_DAY", it -> TimeOfDayTag.addTo(it, OFFSET), TimeOfDayTag::in, Optional.of(OFFSET)),
                apiVersions("STANDBY_BEHIND", StandbyTag::addTo, TagSamples::isStandbyBehind, true),
                clients("CLIENTS_LISTING", CLIENTS),
                clients("CLIENTS_DENIED", ClientReport.Missing.DENIED),
                clients("CLIENTS_STALLED", ClientReport.Missing.STALLED));
    }

    private static List<Sample<?>> ofReplicas() {
        return List.of(
                offset("WANTED_BELOW", OffsetForLeaderPartition::new, OffsetTags.WANTED),
                offset("STORED_BELOW", EpochEndOffset::new, OffsetTags.STORED),
                offset("REMOVED_BELOW", PartitionData::new, OffsetTags.REMOVED_BELOW),
                offset("MISSING_BELOW", PartitionData::new, OffsetTags.MISSING_BELOW),
                condition("FOLLOWER_SHORT", FetchPartition::new, ConditionTags.SHORT),
                condition("FOLLOWER_NEEDED", PartitionData::new, ConditionTags.NEEDED),
                condition("FOLLOWER_DAMAGED", FetchPartition::new, ConditionTags.DAMAGED),
                condition(
                        "SUCCESSOR_BROKERS",
                        AlterPartitionRequestData.PartitionData::new,
                        ConditionTags.SUCCESSORS,
                        3,
                        1));
    }

    private static List<Sample<?>> ofRoles() {
        return List.of(new Sample<>(
                "SUSPECTED_BROKERS",
                LeaderAndIsrRequestData::new,
                request -> SuspectedBrokersTag.addTo(request, Set.of(3, 1)),
                SuspectedBrokersTag::in,
                Set.of(1, 3)));
    }

    private static List<Sample<?>> ofLogDirs() {
        Map<TopicPartition, String> stops = Map.of(PARTITION, "the disk is full");
        return List.of(
                new Sample<>(
                        "DAMAGED_LOGS",
                        DescribeLogDirsResponseData::new,
                        response -> LogDirsFormat.addDamaged(response, LOG_DIRS_VERSION, List.of(PARTITION)),
                        TagSamples::damagedLogs,
                        Set.of(new PartitionId(PARTITION.topic(), PARTITION.partition()))),
                new Sample<>(
                        "COPY_STOPPED",
                        DescribeLogDirsPartition::new,
                        copy -> LogDirsFormat.addStops(responseWith(copy), LOG_DIRS_VERSION, stops),
                        copy -> LogDirsFormat.stops(responseWith(copy)),
                        stops));
    }

    private static List<Sample<?>> ofHandovers() {
        return List.of(
                new Sample<>(
                        "HANDOVER_SUPPORT",
                        ApiVersionsRequestData::new,
                        HandoverTags::addSupportTo,
                        HandoverTags::showsSupport,
                        true),
                apiVersions("HANDOVER_SUPPORT", HandoverTags::addSupportTo, HandoverTags::showsSupport, true),
                new Sample<>(
                        "HANDOVER_QUESTION",
                        StopReplicaRequestData::new,
                        request -> copyFields(
                                HandoverTags.request(new Term(1, 2, 3), 4, QUESTION)
                                        .parse()
                                        .data(),
                                request),
                        request -> HandoverTags.questionIn((StopReplicaRequest)
                                Body.of(request, STOP_REPLICA_VERSION).parse()),
                        Optional.of(QUESTION)),
                new Sample<>(
                        "HANDOVER_QUESTION",
                        StopReplicaResponseData::new,
                        response -> copyFields(
                                HandoverTags.response(QUESTION, (id, successor) -> READINESS.get(id))
                                        .data(),
                                response),
                        response -> HandoverTags.reportIn(new StopReplicaResponse(response), QUESTION),
                        READINESS));
    }

    private static Sample<?> apiVersions(
            String tag,
            Consumer<ApiVersionsResponseData> writer,
            Function<ApiVersionsResponseData, ?> reader,
            Object meaning) {
        return new Sample<>(tag, ApiVersionsResponseData::new, writer, reader, meaning);
    }

    /** Returns the sample of the field at this position among those of the report, which carries this part of it. */
    private static Sample<?> health(String tag, HealthReport report, int position, Function<HealthReport, ?> part) {
        return apiVersions(
                tag,
                response -> addField(report, position, response),
                response -> part.apply(HealthReport.in(response)),
                part.apply(report));
    }

    private static void addField(HealthReport report, int position, ApiVersionsResponseData response) {
        ApiVersionsResponseData whole = new ApiVersionsResponseData();
        HealthTags.write(report, whole);
        response.unknownTaggedFields().add(whole.unknownTaggedFields().get(position));
    }

    private static List<HealthFinding> findings(String code) {
        HealthFinding.Kind kind = new HealthFinding.Kind(code, code + " {}");
        return List.of(kind.of(1), kind.of(2));
    }

    private static Sample<?> clients(String tag, ClientReport report) {
        return apiVersions(tag, response -> ClientsTag.addTo(response, report), ClientsTag::in, report);
    }

    private static Sample<?> offset(String tag, Supplier<Message> empty, OffsetTags field) {
        return new Sample<>(tag, empty, it -> field.addTo(it, OFFSET), field::in, OptionalLong.of(OFFSET));
    }

    private static Sample<?> condition(String tag, Supplier<Message> empty, ConditionTags field, int... brokerIds) {
        return new Sample<>(
                tag, empty, it -> field.addIf(true, it, brokerIds), field::in, Optional.of(Replicas.of(brokerIds)));
    }

    private static boolean isStandbyBehind(ApiVersionsResponseData response) {
        Object connection = Proxy.newProxyInstance(
                TagSamples.class.getClassLoader(),
                new Class<?>[] {BrokerConnection.class},
                (proxy, method, arguments) -> method.getName().equals("version")
                        ? Optional.of(arguments[1])
                        : CompletableFuture.completedFuture(
                                new BrokerResponse.Whole(new ApiVersionsResponse(response))));
        return StandbyTag.isBehind((BrokerConnection) connection).join();
    }

    /** Calls the controller's reader, which is private to its package. */
    private static Object damagedLogs(DescribeLogDirsResponseData response) {
        try {
            Method reader = LogDirsFormat.class.getDeclaredMethod("damaged", DescribeLogDirsResponseData.class);
            reader.setAccessible(true);
            return reader.invoke(null, response);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot call LogDirsFormat.damaged", e);
        }
    }

    private static DescribeLogDirsResponseData responseWith(DescribeLogDirsPartition copy) {
        DescribeLogDirsTopic topic = new DescribeLogDirsTopic()
                .setName(PARTITION.topic())
                .setPartitions(
                        List.of(copy.setPartitionIndex(PARTITION.partition()).setIsFutureKey(true)));
        return new DescribeLogDirsResponseData()
                .setResults(List.of(new DescribeLogDirsResult().setTopics(List.of(topic))));
    }

    private static HandoverQuestion question() {
        TreeMap<PartitionId, Successor> successors = new TreeMap<>();
        READINESS.keySet().forEach(id -> successors.put(id, new Successor(5, 6, id.partition() == 0)));
        return new HandoverQuestion(successors);
    }

    private static void copyFields(Message from, Message to) {
        to.unknownTaggedFields().addAll(from.unknownTaggedFields());
    }
}
