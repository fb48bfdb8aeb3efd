package io.regent.metadata.znode;

import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.nio.charset.StandardCharsets;

/** {@code /brokers/topics/TOPIC/partitions/N/state}: a partition's leader, its epoch, and the ISR. */
public final class PartitionStateZnode {

    private static final int FORMAT_VERSION = 1;

    private static final int USUAL_BYTES = 128;

    private static final byte[] LEADER = PlainJson.token("\"leader\":");
    private static final byte[] LEADER_EPOCH = PlainJson.token("\"leader_epoch\":");
    private static final byte[] CONTROLLER_EPOCH = PlainJson.token("\"controller_epoch\":");
    private static final byte[] VERSION = PlainJson.token("\"version\":");
    private static final byte[] ISR = PlainJson.token("\"isr\":");

    private PartitionStateZnode() {}

    /** The parent of all partitions' znodes of a topic. */
    public static String partitionsPath(String topic) {
        return TopicZnode.path(topic) + "/partitions";
    }

    /** The parent of a partition's state. */
    public static String partitionPath(PartitionId partition) {
        return partitionsPath(partition.topic()) + "/" + partition.partition();
    }

    public static String path(PartitionId partition) {
        return path(partition.topic(), partition.partition());
    }

    public static String path(String topic, int partition) {
        return TopicZnode.PARENT + "/" + topic + "/partitions/" + partition + "/state";
    }

    /**
     * Encodes a state as Kafka does: the recovery state is included only while a leader recovers (KIP-704).
     *
     * <p>The JSON is built as text, since nothing in it needs escaping and the death of one broker can cause a hundred
     * thousand writes.
     */
    public static byte[] encode(PartitionState state) {
        StringBuilder json = new StringBuilder(USUAL_BYTES)
                .append("{\"controller_epoch\":")
                .append(state.controllerEpoch())
                .append(",\"leader\":")
                .append(state.leader())
                .append(",\"version\":")
                .append(FORMAT_VERSION);
        if (state.recovery() != LeaderRecovery.RECOVERED) {
            json.append(",\"leader_recovery_state\":").append(state.recovery().code());
        }
        json.append(",\"leader_epoch\":").append(state.leaderEpoch()).append(",\"isr\":[");
        for (int i = 0; i < state.isr().size(); i++) {
            json.append(i == 0 ? "" : ",").append(state.isr().get(i));
        }
        return json.append("]}").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Reads a state.
     *
     * @param znodeVersion the znode's {@code dataVersion}, which becomes the partition epoch
     */
    public static PartitionState decode(PartitionId partition, byte[] data, int znodeVersion) throws BadZnodeException {
        PartitionState usual = data == null ? null : usualState(new PlainJson(data), znodeVersion);
        return usual != null ? usual : state(Tree.read(path(partition), data), znodeVersion);
    }

    /**
     * Parses JSON in the usual form without the general parser. Returns null for any other form, which {@link #state}
     * must then parse.
     */
    static PartitionState usualState(PlainJson json, int znodeVersion) {
        int leader = PlainJson.UNUSUAL;
        int leaderEpoch = PlainJson.UNUSUAL;
        int controllerEpoch = PlainJson.UNUSUAL;
        int format = PlainJson.UNUSUAL;
        Replicas isr = null;
        if (!json.takes('{')) {
            return null;
        }
        do {
            if (leader == PlainJson.UNUSUAL && json.takes(LEADER)) {
                leader = json.number();
            } else if (leaderEpoch == PlainJson.UNUSUAL && json.takes(LEADER_EPOCH)) {
                leaderEpoch = json.number();
            } else if (controllerEpoch == PlainJson.UNUSUAL && json.takes(CONTROLLER_EPOCH)) {
                controllerEpoch = json.number();
            } else if (format == PlainJson.UNUSUAL && json.takes(VERSION)) {
                format = json.number();
            } else if (isr == null && json.takes(ISR)) {
                isr = json.replicas();
            } else {
                return null;
            }
        } while (json.takes(','));
        boolean isWhole = json.takes('}') && json.isAllUsual() && isr != null && format != PlainJson.UNUSUAL;
        return isWhole && leader >= PartitionState.NO_LEADER && leaderEpoch >= 0 && controllerEpoch >= 0
                ? new PartitionState(leader, leaderEpoch, isr, LeaderRecovery.RECOVERED, controllerEpoch, znodeVersion)
                : null;
    }

    private static PartitionState state(Tree tree, int znodeVersion) throws BadZnodeException {
        return new PartitionState(
                tree.integer("leader", PartitionState.NO_LEADER),
                tree.integer("leader_epoch"),
                tree.replicasOrNone("isr"),
                tree.has("leader_recovery_state")
                        ? LeaderRecovery.of((int) tree.number("leader_recovery_state", 0, 1))
                        : LeaderRecovery.RECOVERED,
                tree.integer("controller_epoch"),
                znodeVersion);
    }
}
