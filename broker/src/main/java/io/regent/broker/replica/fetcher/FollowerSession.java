package io.regent.broker.replica.fetcher;

import io.regent.broker.replica.ConditionTags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The follower's side of a fetch session (KIP-227): the positions to fetch from, and the changes not yet sent to the
 * leader. The cost of a fetch depends on its content, not on the session's size. Only a full request lists all
 * partitions. One thread owns it; it does no IO.
 */
final class FollowerSession {
    /** The newest Fetch version that names topics instead of giving their ids. */
    static final short LAST_VERSION_WITH_NAMES = 12;

    /**
     * What a fetch says of a partition.
     *
     * @param topicId {@link Uuid#ZERO_UUID} if the topic has none
     * @param lastFetchedEpoch -1 if unknown
     * @param isShort whether the log's disk is short of space
     */
    record Position(
            Uuid topicId,
            int leaderEpoch,
            long offset,
            int lastFetchedEpoch,
            long logStartOffset,
            boolean isShort,
            boolean isDamaged) {}

    /** The part of a response for one partition. */
    record Fetched(TopicPartition partition, PartitionData data) {}

    /**
     * A partition as requests and responses identify it: by its topic's id and an empty name, or by the name and the
     * zero id.
     */
    private record WireName(Uuid topicId, String topic, int partition) {}

    private static final class Entry {
        private final TopicPartition partition;

        /** The position to fetch from, or null if the partition is to leave the session. */
        private Position wanted;

        /**
         * The name by which the leader's session knows the partition, or null if the partition is not in that session.
         */
        private WireName sentAs;

        private boolean isChanged;

        Entry(TopicPartition partition) {
            this.partition = partition;
        }
    }

    private final int partitionMaxBytes;

    /**
     * The partitions, least recently advanced first, because the leader returns an oversized batch only for a fetch's
     * first partition with data.
     */
    private final LinkedHashMap<TopicPartition, Entry> entries = new LinkedHashMap<>();

    private final Map<WireName, Entry> atLeader = new HashMap<>();
    private final List<Entry> changed = new ArrayList<>();
    private int wanted;
    private int wantedWithoutId;
    private int id = FetchMetadata.INVALID_SESSION_ID;
    private int epoch = FetchMetadata.INITIAL_EPOCH;
    private boolean usesIds;

    FollowerSession(int partitionMaxBytes) {
        this.partitionMaxBytes = partitionMaxBytes;
    }

    /** Fetches the partition from this position on. */
    void want(TopicPartition partition, Position position) {
        Entry entry = entries.computeIfAbsent(partition, Entry::new);
        if (!position.equals(entry.wanted)) {
            if (entry.wanted != null && entry.wanted.offset() != position.offset()) {
                entries.putLast(partition, entry);
            }
            change(entry, position);
        }
    }

    /** Stops fetching the partition, if it is fetched. */
    void drop(TopicPartition partition) {
        Entry entry = entries.get(partition);
        if (entry != null && entry.wanted != null) {
            change(entry, null);
        }
    }

    private void change(Entry entry, Position position) {
        if (!entry.isChanged) {
            changed.add(entry);
            entry.isChanged = true;
        }
        count(entry.wanted, -1);
        count(position, 1);
        entry.wanted = position;
    }

    private void count(Position position, int step) {
        if (position != null) {
            wanted += step;
            wantedWithoutId += position.topicId().equals(Uuid.ZERO_UUID) ? step : 0;
        }
    }

    boolean isEmpty() {
        return wanted == 0;
    }

    short newestVersion() {
        return wantedWithoutId == 0 ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_NAMES;
    }

    /** The session's part of the next request. Either {@link #accept} or {@link #reset} must follow. */
    FetchRequestData nextRequest(short version) {
        if (usesIds != (version > LAST_VERSION_WITH_NAMES)) {
            usesIds = !usesIds;
            reset();
        }
        FetchRequestData request = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
        if (epoch == FetchMetadata.INITIAL_EPOCH) {
            atLeader.clear();
            changed.clear();
            for (Entry entry : entries.values()) {
                entry.sentAs = null;
                changed.add(entry);
            }
        }
        for (Entry entry : changed) {
            tell(entry, request);
        }
        changed.clear();
        return request;
    }

    private void tell(Entry entry, FetchRequestData request) {
        entry.isChanged = false;
        boolean isReplaced = usesIds
                && entry.sentAs != null
                && entry.wanted != null
                && !entry.sentAs.topicId().equals(entry.wanted.topicId());
        if (entry.sentAs != null && (entry.wanted == null || isReplaced)) {
            forget(entry.sentAs, request.forgottenTopicsData());
            atLeader.remove(entry.sentAs, entry);
            entry.sentAs = null;
        }
        if (entry.wanted == null) {
            entries.remove(entry.partition);
            return;
        }
        if (entry.sentAs == null) {
            entry.sentAs = wireName(entry.wanted.topicId(), entry.partition.topic(), entry.partition.partition());
            atLeader.put(entry.sentAs, entry);
        }
        list(entry.sentAs, entry.wanted, request.topics());
    }

    private WireName wireName(Uuid topicId, String topic, int partition) {
        return usesIds ? new WireName(topicId, "", partition) : new WireName(Uuid.ZERO_UUID, topic, partition);
    }

    /**
     * Adds a partition to the request. A topic may be listed more than once, so that the order of the partitions is
     * kept.
     */
    private void list(WireName name, Position position, List<FetchTopic> topics) {
        if (topics.isEmpty()
                || !topics.getLast().topicId().equals(name.topicId())
                || !topics.getLast().topic().equals(name.topic())) {
            topics.add(new FetchTopic().setTopicId(name.topicId()).setTopic(name.topic()));
        }
        FetchPartition tagged = ConditionTags.SHORT.addIf(position.isShort(), new FetchPartition());
        topics.getLast()
                .partitions()
                .add(ConditionTags.DAMAGED
                        .addIf(position.isDamaged(), tagged)
                        .setPartition(name.partition())
                        .setCurrentLeaderEpoch(position.leaderEpoch())
                        .setFetchOffset(position.offset())
                        .setLastFetchedEpoch(position.lastFetchedEpoch())
                        .setLogStartOffset(position.logStartOffset())
                        .setPartitionMaxBytes(partitionMaxBytes));
    }

    private static void forget(WireName name, List<ForgottenTopic> topics) {
        if (topics.isEmpty()
                || !topics.getLast().topicId().equals(name.topicId())
                || !topics.getLast().topic().equals(name.topic())) {
            topics.add(new ForgottenTopic().setTopicId(name.topicId()).setTopic(name.topic()));
        }
        topics.getLast().partitions().add(name.partition());
    }

    /**
     * Takes the response to the last request.
     *
     * @return its partitions; none if the leader has lost the session, which the next request opens again
     * @throws IOException if the leader rejected the request, or the response does not fit it; {@link #reset} must
     *     follow
     */
    List<Fetched> accept(FetchResponseData response) throws IOException {
        if (response.errorCode() != Errors.NONE.code()) {
            return refused(Errors.forCode(response.errorCode()));
        }
        List<Fetched> fetched = new ArrayList<>();
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                WireName name = wireName(topic.topicId(), topic.topic(), data.partitionIndex());
                Entry entry = atLeader.get(name);
                if (entry == null) {
                    throw new IOException("The response has a partition that was not requested: " + name);
                }
                fetched.add(new Fetched(entry.partition, data));
            }
        }
        if (epoch == FetchMetadata.INITIAL_EPOCH && fetched.size() != atLeader.size()) {
            throw new IOException(
                    "The response has " + fetched.size() + " of the " + atLeader.size() + " partitions requested");
        }
        id = response.sessionId();
        epoch = id == FetchMetadata.INVALID_SESSION_ID ? FetchMetadata.INITIAL_EPOCH : FetchMetadata.nextEpoch(epoch);
        return fetched;
    }

    private List<Fetched> refused(Errors error) throws IOException {
        if (error == Errors.FETCH_SESSION_ID_NOT_FOUND) {
            id = FetchMetadata.INVALID_SESSION_ID;
        } else if (error != Errors.INVALID_FETCH_SESSION_EPOCH) {
            throw new IOException("The leader rejected the fetch: " + error);
        }
        reset();
        return List.of();
    }

    /**
     * Makes the next request a full one, which replaces the session: it is not known what the leader has seen or sent.
     */
    void reset() {
        epoch = FetchMetadata.INITIAL_EPOCH;
    }
}
