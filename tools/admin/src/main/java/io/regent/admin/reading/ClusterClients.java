package io.regent.admin.reading;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.reading.BrokerClients.Listed;
import io.regent.admin.reading.BrokerClients.Unknown;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.usage.ClientIdentity;
import io.regent.broker.network.usage.ClientUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The clients that the brokers of a cluster remember. Immutable.
 *
 * @param all the outdated ones first, then by user, client id and address
 * @param brokers what each broker has contributed, by id
 */
public record ClusterClients(List<SeenClient> all, SortedMap<Integer, BrokerClients> brokers) {
    private static final Comparator<SeenClient> ORDER = Comparator.comparing(SeenClient::isOutdated)
            .reversed()
            .thenComparing(client -> client.identity().user())
            .thenComparing(client -> client.identity().clientId())
            .thenComparing(client -> client.identity().address());

    /** @param expected the brokers that count as down unless they are among the live ones */
    public static ClusterClients of(Map<Integer, BrokerClients> live, Set<Integer> expected) {
        SortedMap<Integer, BrokerClients> brokers = new TreeMap<>(live);
        expected.forEach(id -> brokers.putIfAbsent(id, Unknown.DOWN));
        Map<ClientIdentity, SeenClient> merged = new LinkedHashMap<>();
        brokers.forEach((id, broker) -> {
            if (broker instanceof Listed listed) {
                for (ClientUsage usage : listed.listing().clients()) {
                    merged.merge(usage.identity(), SeenClient.of(usage, id, listed), SeenClient::plus);
                }
            }
        });
        return new ClusterClients(merged.values().stream().sorted(ORDER).toList(), brokers);
    }

    /** Asks all live brokers at once, and waits for each at most so long. */
    public static ClusterClients read(ClusterClient cluster, Duration wait) {
        MetadataResponse metadata = cluster.metadata();
        Map<Integer, CompletableFuture<BrokerClients>> calls = new HashMap<>();
        metadata.brokers().forEach(node -> calls.put(node.id(), cluster.ask(node, BrokerClients::read, wait)));
        return of(
                Maps.transformValues(calls, BrokerClients::await),
                Sets.union(
                        withReplicas(ClusterClient.snapshot(metadata)),
                        cluster.destination().expectedBrokers()));
    }

    static Set<Integer> withReplicas(MetadataSnapshot now) {
        Set<Integer> ids = new HashSet<>();
        now.topics().forEach(topic -> topic.partitions().forEach(partition -> ids.addAll(partition.replicas())));
        return ids;
    }

    /** Keeps the clients that have used the topic, and those that may have, since some of their topics were dropped. */
    public ClusterClients ofTopic(String topic) {
        return new ClusterClients(
                all.stream()
                        .filter(client -> client.uses(topic) || client.topicsDropped())
                        .map(client -> client.onlyWith(topic))
                        .toList(),
                brokers);
    }

    /** Whether any broker has listed its clients. */
    public boolean isKnown() {
        return brokers.values().stream().anyMatch(Listed.class::isInstance);
    }

    /** Whether every broker has listed all clients that it has seen since its start. */
    public boolean isComplete() {
        return unknown().isEmpty() && !hasDropped();
    }

    /** Whether any broker has forgotten a client for lack of room. */
    public boolean hasDropped() {
        return brokers.values().stream()
                .anyMatch(broker ->
                        broker instanceof Listed listed && listed.listing().dropped() > 0);
    }

    /** Names the brokers that cannot tell, with one entry for each reason, such as "brokers 1,2 (down)". */
    public List<String> unknown() {
        Map<String, List<Integer>> byReason = new LinkedHashMap<>();
        brokers.forEach((id, broker) -> {
            if (broker instanceof Unknown unknown) {
                byReason.computeIfAbsent(unknown.reason(), reason -> new ArrayList<>())
                        .add(id);
            }
        });
        return byReason.entrySet().stream()
                .map(same -> Output.brokers(same.getValue()) + " (" + same.getKey() + ")")
                .toList();
    }

    /**
     * Returns a JSON object for each broker: since when it has watched and what it has dropped, or why it cannot tell.
     */
    public List<Document> coverage() {
        return brokers.keySet().stream().map(this::coverageOf).toList();
    }

    private Document coverageOf(int id) {
        Optional<Listed> listed = brokers.get(id) instanceof Listed found ? Optional.of(found) : Optional.empty();
        Optional<Unknown> unknown = brokers.get(id) instanceof Unknown found ? Optional.of(found) : Optional.empty();
        return Document.of("id", id)
                .with("state", unknown.map(Unknown::code).orElse("watching"))
                .with("reason", unknown.map(Unknown::reason))
                .with("since", listed.map(Listed::sinceMs))
                .with("dropped", listed.map(each -> each.listing().dropped()))
                .with("droppedOutdated", listed.map(each -> each.listing().droppedOutdated()));
    }
}
