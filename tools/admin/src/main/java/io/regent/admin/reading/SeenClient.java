package io.regent.admin.reading;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.admin.output.Document;
import io.regent.broker.network.usage.ClientIdentity;
import io.regent.broker.network.usage.ClientUsage;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The {@link ClientUsage} of one client on all brokers together. Times are by the reader's clock. Immutable.
 *
 * @param brokers those that remember it
 * @param written when it last wrote to each topic
 * @param read when it last fetched from each topic
 */
public record SeenClient(
        ClientIdentity identity,
        SortedSet<Integer> brokers,
        int connections,
        long lastUseMs,
        long bytesIn,
        long bytesOut,
        SortedSet<String> acks,
        SortedMap<String, Long> written,
        SortedMap<String, Long> read,
        boolean topicsDropped,
        SortedSet<String> outdated) {

    static SeenClient of(ClientUsage usage, int broker, BrokerClients.Listed source) {
        return new SeenClient(
                usage.identity(),
                ImmutableSortedSet.of(broker),
                usage.connections(),
                source.localMs(usage.lastUseMs()),
                usage.bytesIn(),
                usage.bytesOut(),
                ImmutableSortedSet.copyOf(Lists.transform(usage.acks(), acks -> acks == -1 ? "all" : acks.toString())),
                lastUses(usage.written(), source),
                lastUses(usage.read(), source),
                usage.topicsDropped(),
                ImmutableSortedSet.copyOf(usage.outdated()));
    }

    private static SortedMap<String, Long> lastUses(List<ClientUsage.TopicUse> uses, BrokerClients.Listed source) {
        SortedMap<String, Long> times = new TreeMap<>();
        uses.forEach(use -> times.put(use.topic(), source.localMs(use.lastUseMs())));
        return times;
    }

    SeenClient plus(SeenClient other) {
        return new SeenClient(
                identity,
                ImmutableSortedSet.copyOf(Sets.union(brokers, other.brokers)),
                connections + other.connections,
                Math.max(lastUseMs, other.lastUseMs),
                bytesIn + other.bytesIn,
                bytesOut + other.bytesOut,
                ImmutableSortedSet.copyOf(Sets.union(acks, other.acks)),
                latest(written, other.written),
                latest(read, other.read),
                topicsDropped || other.topicsDropped,
                ImmutableSortedSet.copyOf(Sets.union(outdated, other.outdated)));
    }

    private static SortedMap<String, Long> latest(SortedMap<String, Long> some, SortedMap<String, Long> others) {
        SortedMap<String, Long> times = new TreeMap<>(some);
        others.forEach((topic, atMs) -> times.merge(topic, atMs, Math::max));
        return times;
    }

    public boolean uses(String topic) {
        return written.containsKey(topic) || read.containsKey(topic);
    }

    /**
     * Leaves out the other topics. The last use becomes that of this topic, unless a later one may have been dropped.
     */
    SeenClient onlyWith(String topic) {
        return new SeenClient(
                identity,
                brokers,
                connections,
                topicsDropped ? lastUseMs : latest(written, read).getOrDefault(topic, lastUseMs),
                bytesIn,
                bytesOut,
                acks,
                Maps.filterKeys(written, topic::equals),
                Maps.filterKeys(read, topic::equals),
                topicsDropped,
                outdated);
    }

    /** Whether it has used a request version that Kafka 4 lacks. */
    public boolean isOutdated() {
        return !outdated.isEmpty();
    }

    public Document document() {
        return Document.of("user", identity.user())
                .with("clientId", identity.clientId())
                .with("address", identity.address())
                .with("software", Strings.emptyToNull(identity.software()))
                .with("softwareVersion", Strings.emptyToNull(identity.softwareVersion()))
                .with("brokers", brokers)
                .with("connections", connections)
                .with("lastUse", lastUseMs)
                .with("bytesIn", bytesIn)
                .with("bytesOut", bytesOut)
                .with("acks", acks)
                .with("written", documents(written))
                .with("read", documents(read))
                .with("topicsDropped", topicsDropped)
                .with("outdated", outdated);
    }

    private static List<Document> documents(SortedMap<String, Long> uses) {
        return uses.entrySet().stream()
                .map(use -> Document.of("topic", use.getKey()).with("lastUse", use.getValue()))
                .toList();
    }
}
