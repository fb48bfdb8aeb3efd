package io.regent.metadata.znode;

import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code /regent/eligible/TOPIC@GROUP}: the {@link LeaderClaims} of a group of partitions. It exists only while there are any.
 *
 * <p>The fields {@code eligible} and {@code recent} of commit 0f2d4b70 are ignored. That commit reads the znode without them.
 */
public final class LeaderClaimsZnode {

    public static final String PARENT = "/regent/eligible";

    private static final int FORMAT_VERSION = 2;

    /** An upper bound for the header, and for an entry without its broker ids. */
    private static final int FIXED_BYTES = 150;

    /** A broker id and its comma, in two lists at most. */
    private static final int REPLICA_BYTES = 2 * 11;

    private static final Pattern NAME = Pattern.compile("(.+)@(0|[1-9]\\d{0,5})");

    private LeaderClaimsZnode() {}

    /** The claims of one partition, and the state that they belong to: Kafka's controller changes states and not claims. */
    public record Entry(int partition, int partitionEpoch, int controllerEpoch, LeaderClaims claims) {}

    public record Content(TopicId topicId, List<Entry> entries) {

        /** Stands for a znode that cannot be parsed. */
        public static final Content EMPTY = new Content(TopicId.NONE, List.of());

        public Content {
            entries = List.copyOf(entries);
        }
    }

    public static String path(PartitionGroup group) {
        return PARENT + "/" + group.topic() + "@" + group.index();
    }

    /** The group that a child of {@link #PARENT} is named after; empty for any other name. */
    public static Optional<PartitionGroup> group(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches()
                ? Optional.of(new PartitionGroup(matcher.group(1), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    /** The most bytes that so many entries take, of partitions with so many replicas. */
    public static int maxBytes(int entries, int replicas) {
        return FIXED_BYTES + entries * (FIXED_BYTES + replicas * REPLICA_BYTES);
    }

    public static byte[] encode(Content content) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeStringField("topic_id", content.topicId().toString());
            json.writeArrayFieldStart("partitions");
            for (Entry entry : content.entries()) {
                json.writeStartObject();
                json.writeNumberField("partition", entry.partition());
                json.writeNumberField("partition_epoch", entry.partitionEpoch());
                json.writeNumberField("controller_epoch", entry.controllerEpoch());
                Fields.write(json, "kafka_isr", entry.claims().kafkaIsr());
                Fields.write(json, "doubtful", entry.claims().doubtful());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    public static Content decode(String path, byte[] data) throws BadZnodeException {
        return Json.read(path, data, json -> content(new Fields(path, json)));
    }

    private static Content content(Fields fields) throws IOException, BadZnodeException {
        TopicId id = TopicId.NONE;
        List<Entry> entries = List.of();
        while (fields.next()) {
            switch (fields.name()) {
                case "topic_id" -> id = topicId(fields);
                case "partitions" -> entries = fields.list(() -> entry(fields.object()));
                default -> fields.skip();
            }
        }
        return new Content(id, entries);
    }

    private static TopicId topicId(Fields fields) throws IOException, BadZnodeException {
        try {
            return TopicId.parse(fields.text());
        } catch (IllegalArgumentException e) {
            throw fields.bad("is not a topic id");
        }
    }

    private static Entry entry(Fields fields) throws IOException, BadZnodeException {
        int partition = -1;
        int partitionEpoch = -1;
        int controllerEpoch = -1;
        Replicas kafkaIsr = Replicas.NONE;
        Replicas doubtful = Replicas.NONE;
        while (fields.next()) {
            switch (fields.name()) {
                case "partition" -> partition = fields.integer(0);
                case "partition_epoch" -> partitionEpoch = fields.integer();
                case "controller_epoch" -> controllerEpoch = fields.integer();
                case "kafka_isr" -> kafkaIsr = fields.replicas();
                case "doubtful" -> doubtful = fields.replicas();
                default -> fields.skip();
            }
        }
        if (partition < 0) {
            throw fields.missing("partition");
        }
        return new Entry(partition, partitionEpoch, controllerEpoch, new LeaderClaims(kafkaIsr, doubtful));
    }
}
