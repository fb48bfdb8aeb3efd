package io.regent.lab.bench.broker;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * Reads the leaders from a LeaderAndIsr or UpdateMetadata request of Kafka 2.8 or later, and writes the response in the
 * same pass.
 *
 * <p>Stateless; any thread. It does not use Kafka's classes, because the harness shares its cores with the measured
 * controller: creating objects for millions of partitions would distort the figures. A test compares it with Kafka's
 * classes.
 */
final class StateRequestParser {
    /** The first versions with topic ids; Kafka 2.7 and older send lower ones. */
    static final short FIRST_LEADER_AND_ISR = 5;

    static final short FIRST_UPDATE_METADATA = 7;

    private static final short LEADER_AND_ISR_WITH_RECOVERY = 6;
    private static final short LEADER_AND_ISR_WITH_KRAFT = 7;
    private static final short UPDATE_METADATA_WITH_KRAFT = 8;
    private static final int UUID_BYTES = 16;
    private static final int NO_TAGS = 0;

    private final Catalog catalog;

    /** The header fields: the request, its controller, and the broker epoch that it is for. */
    record Header(StateRequest request, int controllerId, int controllerEpoch, long brokerEpoch) {}

    /** The broker's reaction to a header: the receiver of the states, or the error to respond with. */
    record HeaderResult(Errors error, StateReceiver receiver) {
        static HeaderResult refused(Errors error) {
            return new HeaderResult(error, (partition, leader, leaderEpoch) -> {});
        }
    }

    /** Accepts or refuses a request by its header. */
    interface HeaderHandler {
        HeaderResult handle(Header head);
    }

    StateRequestParser(Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Reads a request's body.
     *
     * @return the body of the response
     */
    byte[] parse(StateRequest request, short version, Cursor in, HeaderHandler handler) {
        boolean leaderAndIsr = request == StateRequest.LEADER_AND_ISR;
        int controllerId = in.int32();
        if (version >= (leaderAndIsr ? LEADER_AND_ISR_WITH_KRAFT : UPDATE_METADATA_WITH_KRAFT)) {
            in.skip(1);
        }
        Header head = new Header(request, controllerId, in.int32(), in.int64());
        HeaderResult result = handler.handle(head);
        if (leaderAndIsr) {
            in.skip(1);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeShort(result.error().code());
            if (result.error() != Errors.NONE) {
                if (leaderAndIsr) {
                    ByteUtils.writeUnsignedVarint(1, out);
                }
            } else if (leaderAndIsr) {
                respondToTopics(in, version, result.receiver(), out);
            } else {
                metadataTopics(in, result.receiver());
            }
            out.writeByte(NO_TAGS);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory cannot fail", e);
        }
        return bytes.toByteArray();
    }

    private void respondToTopics(Cursor in, short version, StateReceiver receiver, DataOutputStream out)
            throws IOException {
        int topics = in.length();
        ByteUtils.writeUnsignedVarint(topics + 1, out);
        for (int i = 0; i < topics; i++) {
            Catalog.Topic topic = catalog.topic(in.compactString());
            out.writeLong(in.int64());
            out.writeLong(in.int64());
            int partitions = in.length();
            ByteUtils.writeUnsignedVarint(partitions + 1, out);
            for (int p = 0; p < partitions; p++) {
                int number = state(in, topic, receiver);
                in.skipInts();
                in.skipInts();
                in.skip(version >= LEADER_AND_ISR_WITH_RECOVERY ? 2 : 1);
                in.skipTags();
                out.writeInt(number);
                out.writeShort(Errors.NONE.code());
                out.writeByte(NO_TAGS);
            }
            in.skipTags();
            out.writeByte(NO_TAGS);
        }
    }

    private void metadataTopics(Cursor in, StateReceiver receiver) {
        for (int topics = in.length(); topics > 0; topics--) {
            Catalog.Topic topic = catalog.topic(in.compactString());
            in.skip(UUID_BYTES);
            for (int partitions = in.length(); partitions > 0; partitions--) {
                var _ = state(in, topic, receiver);
                in.skipInts();
                in.skipTags();
            }
            in.skipTags();
        }
    }

    /**
     * Reads the fields that both requests have in the same order: from the partition's index to its replicas. Skips
     * topics that are not in the catalog. Returns the index.
     */
    private static int state(Cursor in, Catalog.Topic topic, StateReceiver receiver) {
        int number = in.int32();
        in.skip(Integer.BYTES);
        int leader = in.int32();
        int leaderEpoch = in.int32();
        in.skipInts();
        in.skip(Integer.BYTES);
        in.skipInts();
        if (topic != null && number < topic.partitions()) {
            receiver.state(topic.first() + number, leader, leaderEpoch);
        }
        return number;
    }
}
