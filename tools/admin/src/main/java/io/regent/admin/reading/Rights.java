package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds out what ACLs hide from this node's principal. Brokers leave groups out of ListGroups, and topics out of
 * OffsetFetch, without an error, which would look like no groups and no lag. One thread at a time.
 */
final class Rights {
    /** ACLs change seldom, and a broker writes each denial to its audit log. */
    static final long INTERVAL_MS = 10_000;

    /** The versions of Metadata that report the rights on the cluster; Kafka has them from 2.3 on. */
    private static final short FIRST_VERSION = 8;

    private static final short LAST_VERSION = 10;

    private static final String LACKS = "the brokers' principal lacks the right DESCRIBE on ";

    private record Checked(long atMs, boolean withTopics, List<String> problems) {}

    private final BrokerCalls brokers;
    private final LongSupplier clockMs;
    private Optional<Checked> last = Optional.empty();

    Rights(BrokerCalls brokers, LongSupplier clockMs) {
        this.brokers = brokers;
        this.clockMs = clockMs;
    }

    /** The reason of an error, as the end of a sentence. */
    static String explain(Errors error) {
        return switch (error) {
            case CLUSTER_AUTHORIZATION_FAILED -> LACKS + "the cluster";
            case GROUP_AUTHORIZATION_FAILED -> LACKS + "these groups";
            case TOPIC_AUTHORIZATION_FAILED -> LACKS + "their topics";
            case COORDINATOR_LOAD_IN_PROGRESS -> "it is still loading them";
            case OFFSET_NOT_AVAILABLE -> "their high watermarks have not advanced since it became their leader";
            default -> error.name();
        };
    }

    /** Likewise for at least one topic that is hidden. */
    static String explainHidden(Set<String> topics) {
        return LACKS + "the topic " + Collections.min(topics)
                + (topics.size() > 1 ? " and " + (topics.size() - 1) + " more" : "");
    }

    /**
     * Adds a sentence for each right that is missing.
     *
     * @param group one of this coordinator whose offsets may be read; without any, no topic can be hidden in a result
     */
    void check(MetadataSnapshot now, int coordinator, Optional<String> group, Collection<String> problems)
            throws InterruptedException {
        long nowMs = clockMs.getAsLong();
        last = last.filter(
                checked -> nowMs - checked.atMs() < INTERVAL_MS && (checked.withTopics() || group.isEmpty()));
        if (last.isEmpty()) {
            last = Optional.ofNullable(brokers.ask(
                                    new Question<>("ACLs", now.topics().size(), broker -> missing(broker, now, group)),
                                    now,
                                    List.of(coordinator),
                                    problems)
                            .get(coordinator))
                    .map(found -> new Checked(nowMs, group.isPresent(), found));
        }
        last.ifPresent(checked -> problems.addAll(checked.problems()));
    }

    private static List<String> missing(BrokerCalls.Peer broker, MetadataSnapshot now, Optional<String> group)
            throws IOException {
        List<String> problems = new ArrayList<>();
        if (!mayDescribeCluster(broker)) {
            problems.add("Groups may be missing: " + LACKS + "the cluster");
        }
        Set<String> hidden = group.isPresent() ? hiddenTopics(broker, now, group.get()) : Set.of();
        if (!hidden.isEmpty()) {
            problems.add("Lag may be missing: " + explainHidden(hidden));
        }
        return problems;
    }

    private static boolean mayDescribeCluster(BrokerCalls.Peer broker) throws IOException {
        MetadataRequestData data =
                new MetadataRequestData().setTopics(List.of()).setIncludeClusterAuthorizedOperations(true);
        AbstractRequest.Builder<MetadataRequest> request =
                new AbstractRequest.Builder<>(ApiKeys.METADATA, FIRST_VERSION, LAST_VERSION) {
                    @Override
                    public MetadataRequest build(short version) {
                        return new MetadataRequest(data, version);
                    }
                };
        int operations = broker.send(request, MetadataResponse.class).clusterAuthorizedOperations();
        return Utils.from32BitField(operations).contains(AclOperation.DESCRIBE.code());
    }

    /** A topic that OffsetFetch names gets an error, instead of being left out. */
    private static Set<String> hiddenTopics(BrokerCalls.Peer broker, MetadataSnapshot now, String group)
            throws IOException {
        List<TopicPartition> firstPartitions = now.topicNames().stream()
                .filter(topic -> !Topic.isInternal(topic))
                .map(topic -> new TopicPartition(topic, 0))
                .toList();
        return broker
                .send(new OffsetFetchRequest.Builder(group, false, firstPartitions, false), OffsetFetchResponse.class)
                .partitionDataMap(group)
                .entrySet()
                .stream()
                .filter(partition -> partition.getValue().error == Errors.TOPIC_AUTHORIZATION_FAILED)
                .map(partition -> partition.getKey().topic())
                .collect(Collectors.toSet());
    }
}
