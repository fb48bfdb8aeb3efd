package io.regent.lab.bench.broker;

import com.google.common.primitives.Ints;
import io.regent.admin.common.CommandFailure;
import io.regent.local.FreePorts;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends the states of a cluster to a simulated broker many times before anything is measured, so that the JIT compiles
 * the harness. The harness shares its cores with the controllers, and uncompiled it takes several times as much
 * processor time: the system that is measured first would look slower.
 *
 * <p>Used once, by one thread. Does not use ZooKeeper.
 */
public final class HarnessWarmUp {
    private static final int PARTITIONS = 3_000;
    private static final int PARTITIONS_PER_TOPIC = 50;

    /** Each round sends one request of each kind. More rounds make the harness no faster. */
    private static final int ROUNDS = 200;

    private static final int CONTROLLER = 101;
    private static final int EPOCH = 1;
    private static final long BROKER_EPOCH = 1;

    private final Catalog catalog = new Catalog(Catalog.MIN_BROKERS, PARTITIONS);

    private HarnessWarmUp() {
        catalog.addAll(PARTITIONS, PARTITIONS_PER_TOPIC);
    }

    /** @param errors receives a message for each request that cannot be handled */
    public static void run(Consumer<String> errors) {
        try {
            new HarnessWarmUp().sendRequests(errors);
        } catch (IOException e) {
            throw new CommandFailure("cannot warm up the simulated brokers: " + e, e);
        }
    }

    private void sendRequests(Consumer<String> errors) throws IOException {
        byte[] leaderAndIsr = frame(ApiKeys.LEADER_AND_ISR, leaderAndIsr());
        byte[] updateMetadata = frame(ApiKeys.UPDATE_METADATA, updateMetadata());
        BitSet all = new BitSet(PARTITIONS);
        all.set(0, PARTITIONS);
        int port = FreePorts.free(1).get(0);
        // This broker receives requests, but is not registered in ZooKeeper.
        BenchBroker broker = new BenchBroker(1, port, catalog, "", errors);
        try (FakeServer server = FakeServer.open("warm-up", port, broker::respond, errors);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
                DataInputStream in = new DataInputStream(socket.getInputStream())) {
            for (int round = 0; round < ROUNDS; round++) {
                broker.received().expect(StateRequest.LEADER_AND_ISR, all, EPOCH, null);
                broker.received().expect(StateRequest.UPDATE_METADATA, all, EPOCH, null);
                send(out, in, leaderAndIsr);
                send(out, in, updateMetadata);
            }
        }
    }

    private static void send(DataOutputStream out, DataInputStream in, byte[] frame) throws IOException {
        out.writeInt(frame.length);
        out.write(frame);
        out.flush();
        in.readFully(new byte[in.readInt()]);
    }

    private static byte[] frame(ApiKeys key, AbstractRequest request) {
        return Utils.toArray(
                request.serializeWithHeader(new RequestHeader(key, request.version(), "warm-up", CONTROLLER)));
    }

    private LeaderAndIsrRequest leaderAndIsr() {
        List<LeaderAndIsrPartitionState> states = states((topic, number, replicas) -> new LeaderAndIsrPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(number)
                .setLeader(replicas.get(0))
                .setIsr(replicas)
                .setReplicas(replicas));
        short version = ApiKeys.LEADER_AND_ISR.latestVersion();
        Set<Node> leaders = Set.of(new Node(1, "127.0.0.1", 1));
        return new LeaderAndIsrRequest.Builder(version, CONTROLLER, EPOCH, BROKER_EPOCH, states, topicIds(), leaders)
                .build();
    }

    private UpdateMetadataRequest updateMetadata() {
        List<UpdateMetadataPartitionState> states =
                states((topic, number, replicas) -> new UpdateMetadataPartitionState()
                        .setTopicName(topic)
                        .setPartitionIndex(number)
                        .setLeader(replicas.get(0))
                        .setIsr(replicas)
                        .setReplicas(replicas));
        short version = ApiKeys.UPDATE_METADATA.latestVersion();
        return new UpdateMetadataRequest.Builder(
                        version, CONTROLLER, EPOCH, BROKER_EPOCH, states, List.of(), topicIds())
                .build();
    }

    private interface StateMaker<S> {
        S state(String topic, int number, List<Integer> replicas);
    }

    /** The state of each partition, led by its preferred replica. */
    private <S> List<S> states(StateMaker<S> maker) {
        List<S> states = new ArrayList<>();
        for (Catalog.Topic topic : catalog.topics()) {
            for (int number = 0; number < topic.partitions(); number++) {
                int[] replicas = catalog.replicas(topic.first() + number);
                states.add(maker.state(topic.name(), number, Ints.asList(replicas)));
            }
        }
        return states;
    }

    private Map<String, Uuid> topicIds() {
        return catalog.topics().stream()
                .collect(Collectors.toMap(
                        Catalog.Topic::name,
                        topic -> new Uuid(
                                topic.id().mostSignificantBits(), topic.id().leastSignificantBits())));
    }
}
