package io.regent.it.cost;

import io.regent.it.fixtures.ItCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.awaitility.Awaitility;

/** A running broker of any system, as the set-up of a workload sees it. One thread. */
final class Broker {
    static final int ID = 1;

    /** The timeout for requests that have one. */
    static final int TIMEOUT_MS = 300_000;

    /** Each of the {@link #manyTopics} has this many partitions. */
    static final int PARTITIONS_OF_EACH = 10;

    private static final int USUAL_TOPICS = 100;

    private final Options options;
    private final Listeners listeners;
    private final Deque<AutoCloseable> cleanUps = new ArrayDeque<>();
    private List<String> manyTopics;

    Broker(Options options, Listeners listeners) {
        this.options = options;
        this.listeners = listeners;
    }

    /** A size of a workload, multiplied by the scale of this run. */
    int scaled(int usual) {
        return usual * options.scale();
    }

    Listeners listeners() {
        return listeners;
    }

    /** A connection that is closed after the workload. In a secured run it has TLS, and a user who depends on ACLs. */
    Connection connect() throws IOException {
        Connection connection = options.secured()
                ? Listeners.logIn(listeners.connect(SecurityProtocol.SASL_SSL))
                : listeners.connect(SecurityProtocol.PLAINTEXT);
        afterwards(connection);
        return connection;
    }

    /** Registers a step that runs after the workload. The last registered step runs first. */
    void afterwards(AutoCloseable cleanUp) {
        cleanUps.push(cleanUp);
    }

    void endWorkload() throws Exception {
        while (!cleanUps.isEmpty()) {
            cleanUps.pop().close();
        }
    }

    /** Creates a topic, which is deleted after the workload. Returns its id when all partitions have their leader. */
    Uuid createTopic(String name, int partitions, Map<String, String> configs) throws IOException {
        Connection connection = connect();
        Uuid id = create(connection, List.of(name), partitions, configs).topicId();
        afterwards(() -> connection.call(deletion(List.of(name))));
        return id;
    }

    /** The names of topics that the workloads share, and must not change. They usually have 1,000 partitions in all. */
    List<String> manyTopics() throws IOException {
        if (manyTopics == null) {
            List<String> names = numbered("shared-topic-", scaled(USUAL_TOPICS));
            create(connect(), names, PARTITIONS_OF_EACH, Map.of("retention.ms", "86400000"));
            manyTopics = names;
        }
        return manyTopics;
    }

    /** Waits until a group or a transactional id has a coordinator. That may still have to load its state. */
    void awaitCoordinator(CoordinatorType type, String key) throws IOException {
        connect()
                .callUntilAccepted(
                        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key)),
                        FindCoordinatorResponseData.class);
    }

    private static CreatableTopicResult create(
            Connection connection, List<String> names, int partitions, Map<String, String> configs) throws IOException {
        var created = connection.call(creation(names, partitions, configs), CreateTopicsResponseData.class);
        connection.callUntilAccepted(endOffsets(names, partitions), ListOffsetsResponseData.class);
        return created.topics().find(names.getFirst());
    }

    static CreateTopicsRequestData creation(List<String> names, int partitions, Map<String, String> configs) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        for (String name : names) {
            CreatableTopic topic = new CreatableTopic()
                    .setName(name)
                    .setNumPartitions(partitions)
                    .setReplicationFactor((short) 1);
            configs.forEach((key, value) ->
                    topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
            request.topics().add(topic);
        }
        return request;
    }

    static DeleteTopicsRequestData deletion(List<String> names) {
        return new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(names.stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList());
    }

    /** Asks for the end of each partition of these topics. Only a partition's leader responds without an error. */
    static ListOffsetsRequestData endOffsets(List<String> names, int partitions) {
        List<ListOffsetsPartition> all = IntStream.range(0, partitions)
                .mapToObj(index -> new ListOffsetsPartition()
                        .setPartitionIndex(index)
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP))
                .toList();
        return new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(names.stream()
                        .map(name -> new ListOffsetsTopic().setName(name).setPartitions(all))
                        .toList());
    }

    static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    /** Waits until a condition holds. An exception counts as "not yet". */
    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(ItCluster.TIMEOUT.multipliedBy(5))
                .ignoreExceptions()
                .until(condition);
    }
}
