package io.regent.broker.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.replica.control.TestBroker;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.Test;

class ReplicaFetchersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Node LEADER = new Node(2, "a", 9092);

    private final Map<String, FakeFetcher> started = new HashMap<>();
    private boolean threadsAreGone;
    private final ReplicaFetchers fetchers = new ReplicaFetchers(1, (source, index) -> {
        if (threadsAreGone) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return started.computeIfAbsent(source.host(), host -> new FakeFetcher());
    });

    private static final class FakeFetcher implements PartitionFetcher {
        private final Set<TopicPartition> fetched = new HashSet<>();
        private long lastAssignment;

        @Override
        public void assign(Map<TopicPartition, FetchTarget> targets, long assignment) {
            lastAssignment = assignment;
            fetched.addAll(targets.keySet());
        }

        @Override
        public void remove(Collection<TopicPartition> partitions) {
            fetched.removeAll(partitions);
        }

        @Override
        public long maxLag() {
            return 0;
        }

        @Override
        public void initiateClose() {}

        @Override
        public void awaitClose(long timeoutMs) {}
    }

    private static Map<TopicPartition, FetchTarget> follow(Optional<Node> leader) {
        return Map.of(ORDERS, new FetchTarget(leader, LEADER.id(), 1, Optional.empty(), false));
    }

    private void announce(Node leader) {
        UpdateMetadataBroker broker = new UpdateMetadataBroker()
                .setId(leader.id())
                .setEndpoints(List.of(new UpdateMetadataEndpoint()
                        .setListener(TestBroker.LISTENER.value())
                        .setHost(leader.host())
                        .setPort(leader.port())));
        MetadataCache cache = new MetadataCache();
        cache.update(
                new UpdateMetadataRequest.Builder((short) 7, 9, 1, 1, List.of(), List.of(broker), Map.of()).build());
        MetadataSnapshot now = cache.current();
        fetchers.onMetadata(now, TestBroker.LISTENER);
    }

    @Test
    void aPartitionWaitsForItsLeadersAddress() {
        fetchers.assign(follow(Optional.empty()));
        assertThat(started).isEmpty();

        announce(LEADER);

        assertThat(started.get("a").fetched).containsExactly(ORDERS);
    }

    @Test
    void partitionsAreFetchedLaterWhenNoThreadCouldBeStarted() {
        threadsAreGone = true;
        fetchers.assign(follow(Optional.of(LEADER)));
        announce(LEADER);
        assertThat(started).isEmpty();

        threadsAreGone = false;
        announce(LEADER);

        assertThat(started.get("a").fetched).containsExactly(ORDERS);
    }

    @Test
    void aLeaderIsFollowedToAnotherAddress() {
        fetchers.assign(follow(Optional.of(LEADER)));

        announce(new Node(LEADER.id(), "b", 9093));

        assertThat(started.get("a").fetched).isEmpty();
        assertThat(started.get("b").fetched).containsExactly(ORDERS);
        assertThat(started.get("b").lastAssignment).isGreaterThan(started.get("a").lastAssignment);
    }

    @Test
    void aChangeOfOnePartitionDoesNotLookAtTheOthers() {
        AtomicInteger looks = new AtomicInteger();
        Node counting = new Node(LEADER.id(), LEADER.host(), LEADER.port()) {
            @Override
            public int hashCode() {
                looks.incrementAndGet();
                return super.hashCode();
            }
        };
        FetchTarget target = follow(Optional.of(counting)).get(ORDERS);
        for (int partition = 0; partition < 1_000; partition++) {
            fetchers.assign(Map.of(new TopicPartition("many", partition), target));
        }
        looks.set(0);

        fetchers.assign(Map.of(ORDERS, target));
        fetchers.remove(List.of(ORDERS));

        assertThat(looks).hasValueBetween(1, 100);
    }
}
