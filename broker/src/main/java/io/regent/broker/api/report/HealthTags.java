package io.regent.broker.api.report;

import static io.regent.broker.api.report.TaggedFields.strings;
import static io.regent.broker.api.report.TaggedFields.structs;
import static io.regent.metadata.RegentTag.ADMIN_PAGE;
import static io.regent.metadata.RegentTag.CONTROLLER_OBSTACLES;
import static io.regent.metadata.RegentTag.HEALTH_DAMAGE;
import static io.regent.metadata.RegentTag.HEALTH_STALL;
import static io.regent.metadata.RegentTag.HEALTH_VALUES;
import static io.regent.metadata.RegentTag.HEALTH_WAITING;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.regent.broker.replica.DamagedReplica;
import io.regent.common.HealthFinding;
import io.regent.common.Printable;
import io.regent.controller.link.transport.TagLookup;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;

/**
 * Encodes a {@link HealthReport} as tagged fields of an ApiVersions response. Pure.
 *
 * <p>A finding carries its wording, so that a command can print the codes of a newer broker. A reader ignores fields
 * that a later release appends to the report.
 */
final class HealthTags {
    private static final Type STRINGS = new ArrayOf(Type.STRING);
    private static final Schema FINDING = new Schema(
            new Field("code", Type.STRING),
            new Field("wording", Type.STRING),
            new Field("values", STRINGS),
            new Field("topics", STRINGS),
            new Field("clients", STRINGS));
    private static final Schema REPLICA =
            new Schema(new Field("topic", Type.STRING), new Field("partition", Type.INT32));
    private static final Schema REPORT = new Schema(
            new Field("obstacles", new ArrayOf(FINDING)),
            new Field("problems", new ArrayOf(FINDING)),
            new Field("warnings", new ArrayOf(FINDING)),
            new Field("all_short", Type.BOOLEAN),
            new Field("short_replicas", new ArrayOf(REPLICA)));

    private static final Schema DAMAGED = new Schema(
            new Field("broker", Type.INT32),
            new Field("topic", Type.STRING),
            new Field("partition", Type.INT32),
            new Field("offsets", STRINGS),
            new Field("blocks_reads", Type.BOOLEAN));
    private static final Schema DAMAGE = new Schema(new Field("replicas", new ArrayOf(DAMAGED)));
    private static final Schema WAITING = new Schema(new Field("partitions", new ArrayOf(REPLICA)));

    private HealthTags() {}

    static void write(HealthReport report, ApiVersionsResponseData response) {
        Struct values = new Struct(REPORT)
                .set("obstacles", encode(report.obstacles()))
                .set("problems", encode(report.problems()))
                .set("warnings", encode(report.warnings()))
                .set("all_short", report.space().allShort())
                .set("short_replicas", encodePartitions(report.space().shortReplicas()));
        if (report.stalled()) {
            // The readers of Regent 1.3.0 ignore this field if it is empty.
            String sentences = String.join("\n", HealthFinding.sentences(report.obstacles()));
            response.unknownTaggedFields().add(new RawTaggedField(HEALTH_STALL.number(), sentences.getBytes(UTF_8)));
        }
        response.unknownTaggedFields().add(TaggedFields.of(HEALTH_VALUES, values));
        report.controllerObstacles()
                .ifPresent(codes -> response.unknownTaggedFields()
                        .add(new RawTaggedField(
                                CONTROLLER_OBSTACLES.number(),
                                String.join("\n", codes).getBytes(UTF_8))));
        report.page()
                .ifPresent(url -> response.unknownTaggedFields()
                        .add(new RawTaggedField(ADMIN_PAGE.number(), url.getBytes(UTF_8))));
        if (!report.damaged().isEmpty()) {
            response.unknownTaggedFields().add(TaggedFields.of(HEALTH_DAMAGE, encodeDamage(report.damaged())));
        }
        if (!report.waiting().isEmpty()) {
            Struct waiting = new Struct(WAITING).set("partitions", encodePartitions(report.waiting()));
            response.unknownTaggedFields().add(TaggedFields.of(HEALTH_WAITING, waiting));
        }
    }

    private static Object[] encodePartitions(Set<TopicPartition> partitions) {
        return partitions.stream()
                .map(id -> new Struct(REPLICA).set("topic", id.topic()).set("partition", id.partition()))
                .toArray();
    }

    private static Set<TopicPartition> decodePartitions(Struct parent, String name) {
        return structs(parent, name)
                .map(id -> new TopicPartition(id.getString("topic"), id.getInt("partition")))
                .collect(Collectors.toSet());
    }

    private static Struct encodeDamage(List<DamagedReplica> damaged) {
        Object[] replicas = damaged.stream()
                .map(each -> new Struct(DAMAGED)
                        .set("broker", each.brokerId())
                        .set("topic", each.partition().topic())
                        .set("partition", each.partition().partition())
                        .set("offsets", each.offsets().toArray())
                        .set("blocks_reads", each.blocksReads()))
                .toArray();
        return new Struct(DAMAGE).set("replicas", replicas);
    }

    private static List<DamagedReplica> readDamage(ApiVersionsResponseData response) {
        return TagLookup.find(response, HEALTH_DAMAGE).stream()
                .flatMap(bytes -> structs(DAMAGE.read(ByteBuffer.wrap(bytes)), "replicas"))
                .map(each -> new DamagedReplica(
                        each.getInt("broker"),
                        new TopicPartition(each.getString("topic"), each.getInt("partition")),
                        strings(each, "offsets"),
                        each.getBoolean("blocks_reads")))
                .toList();
    }

    static boolean areIn(ApiVersionsResponseData response) {
        return TagLookup.find(response, HEALTH_VALUES).isPresent();
    }

    static HealthReport read(ApiVersionsResponseData response) {
        return readFindings(response)
                .withDamaged(readDamage(response))
                .withWaiting(TagLookup.find(response, HEALTH_WAITING)
                        .map(bytes -> decodePartitions(WAITING.read(ByteBuffer.wrap(bytes)), "partitions"))
                        .orElse(Set.of()))
                .withPage(TagLookup.find(response, ADMIN_PAGE).map(url -> new String(url, UTF_8)));
    }

    private static HealthReport readFindings(ApiVersionsResponseData response) {
        Optional<byte[]> bytes = TagLookup.find(response, HEALTH_VALUES);
        if (bytes.isEmpty()) {
            return HealthReport.NONE;
        }
        boolean stalled = TagLookup.find(response, HEALTH_STALL).isPresent();
        Struct values = REPORT.read(ByteBuffer.wrap(bytes.get()));
        var replicas = decodePartitions(values, "short_replicas");
        return new HealthReport(stalled, decode(values, "obstacles"))
                .with(decode(values, "problems"), decode(values, "warnings"))
                .withSpace(new ReplicaSpace(values.getBoolean("all_short"), replicas))
                .withControllerObstacles(TagLookup.find(response, CONTROLLER_OBSTACLES)
                        .map(codes -> new String(codes, UTF_8).lines().toList()));
    }

    private static Object[] encode(List<HealthFinding> findings) {
        return findings.stream()
                .map(finding -> new Struct(FINDING)
                        .set("code", finding.code())
                        .set("wording", finding.kind().wording())
                        .set("values", finding.values().toArray())
                        .set("topics", finding.topics().toArray())
                        .set("clients", finding.clients().toArray()))
                .toArray();
    }

    private static List<HealthFinding> decode(Struct report, String name) {
        return structs(report, name)
                .map(each -> new HealthFinding(
                        new HealthFinding.Kind(
                                Printable.of(each.getString("code")), Printable.of(each.getString("wording"))),
                        strings(each, "values"),
                        strings(each, "topics"),
                        strings(each, "clients")))
                .toList();
    }
}
