package io.regent.broker.network.usage;

import io.regent.broker.network.usage.ClientUsage.TopicUse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * One entry of the {@link ClientTable}. Any thread may call it. Only a client's first use of a topic or of an outdated
 * version allocates memory and takes the table's lock.
 */
final class TrackedClient implements UsageRecorder {
    /** The heap of an entry and its places in the table's collections, without the characters of its strings. */
    private static final int ENTRY_BYTES = 900;

    /** The same for one topic. */
    private static final int TOPIC_BYTES = 120;

    final ClientIdentity identity;
    /** Orders the clients by when they were first seen. */
    final long serial;

    // The table's lock guards these two fields.
    int connections;
    long heldBytes;

    private final ClientTable table;
    private final Map<String, AtomicLong> lastWriteMs = new ConcurrentHashMap<>(1);
    private final Map<String, AtomicLong> lastReadMs = new ConcurrentHashMap<>(1);
    private final AtomicLong bytesIn = new AtomicLong();
    private final AtomicLong bytesOut = new AtomicLong();
    private final AtomicInteger acksBits = new AtomicInteger();
    private final AtomicLong outdatedBits = new AtomicLong();
    private volatile long lastUseMs;
    private volatile boolean topicsDropped;
    private volatile long topicDroppedMs;

    TrackedClient(ClientTable table, ClientIdentity identity, long serial) {
        this.table = table;
        this.identity = identity;
        this.serial = serial;
        this.heldBytes = ENTRY_BYTES + (long) Character.BYTES * identity.length();
        this.lastUseMs = table.nowMs();
    }

    void requested(int bytes, long nowMs) {
        bytesIn.addAndGet(bytes);
        if (lastUseMs != nowMs) {
            lastUseMs = nowMs;
        }
    }

    @Override
    public void parsed(RequestHeader header) {
        long bit = OutdatedVersions.bitOf(header);
        if (bit != 0 && (outdatedBits.get() & bit) == 0) {
            table.change(this, () -> outdatedBits.updateAndGet(bits -> bits | bit));
        }
    }

    boolean hasTopics() {
        return !lastWriteMs.isEmpty() || !lastReadMs.isEmpty();
    }

    boolean isOutdated() {
        return outdatedBits.get() != 0;
    }

    @Override
    public void produced(short acks) {
        if (acks >= -1 && acks <= 1 && !hasUsed(acks)) {
            acksBits.updateAndGet(bits -> bits | bitOf(acks));
        }
    }

    private boolean hasUsed(int acks) {
        return (acksBits.get() & bitOf(acks)) != 0;
    }

    private static int bitOf(int acks) {
        return 1 << (acks + 1);
    }

    @Override
    public void wrote(String topic) {
        use(lastWriteMs, topic);
    }

    @Override
    public void read(String topic) {
        use(lastReadMs, topic);
    }

    private void use(Map<String, AtomicLong> topics, String topic) {
        long nowMs = lastUseMs;
        AtomicLong usedMs = topics.get(topic);
        if (usedMs != null) {
            usedMs.lazySet(nowMs);
        } else if (!topicsDropped || ClientTable.mayRetry(topicDroppedMs, nowMs)) {
            table.change(this, () -> add(topics, topic, nowMs));
        }
    }

    private void add(Map<String, AtomicLong> topics, String topic, long nowMs) {
        if (topics.containsKey(topic)) {
            return;
        }
        // The name of a topic that exists is ASCII, which takes one byte for each character.
        if (table.grow(this, TOPIC_BYTES + topic.length())) {
            topics.put(topic, new AtomicLong(nowMs));
        } else {
            topicDroppedMs = nowMs;
            topicsDropped = true;
        }
    }

    @Override
    public void responded(long bytes) {
        bytesOut.addAndGet(bytes);
    }

    ClientUsage usage(int openConnections) {
        return new ClientUsage(
                identity,
                openConnections,
                lastUseMs,
                bytesIn.get(),
                bytesOut.get(),
                IntStream.rangeClosed(-1, 1).filter(this::hasUsed).boxed().toList(),
                usesOf(lastWriteMs),
                usesOf(lastReadMs),
                topicsDropped,
                OutdatedVersions.namesOf(outdatedBits.get()));
    }

    private static List<TopicUse> usesOf(Map<String, AtomicLong> topics) {
        return topics.entrySet().stream()
                .map(topic -> new TopicUse(topic.getKey(), topic.getValue().get()))
                .sorted(Comparator.comparing(TopicUse::topic))
                .toList();
    }
}
