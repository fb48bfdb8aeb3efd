package io.regent.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.topic.MetadataHandler;
import io.regent.broker.network.Request;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.LogContext;
import org.junit.jupiter.api.Test;

class UnannouncedTopicsTest {
    private static final Map<String, Uuid> IDS = Map.of("orders", Uuid.randomUuid(), "bills", Uuid.randomUuid());

    private final MetadataCache cache = new MetadataCache();
    private final AtomicLong nowNanos = new AtomicLong();
    private final UnannouncedTopics first =
            new UnannouncedTopics(cache, List.of("orders", "bills"), nowNanos::get, 60_000);

    private void announce(List<UpdateMetadataPartitionState> partitions) {
        var _ = cache.update(new UpdateMetadataRequest.Builder(
                        (short) 8, 7, 3, 100, partitions, List.of(new UpdateMetadataBroker().setId(2)), IDS)
                .build());
    }

    private static UpdateMetadataPartitionState leads(String topic, int leader) {
        return new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(0)
                .setLeader(leader)
                .setLeaderEpoch(1)
                .setIsr(List.of(1, 2))
                .setReplicas(List.of(1, 2))
                .setOfflineReplicas(List.of());
    }

    @Test
    void theAnswerWaitsUntilAnExistingTopicIsAnnounced() throws Exception {
        announce(List.of());
        CompletableFuture<Void> orders = first.awaitAnnounced(List.of("orders"));
        CompletableFuture<Void> all = first.awaitAllAnnounced();
        assertThat(orders).isNotDone();

        announce(List.of(leads("orders", 1)));

        orders.get(10, TimeUnit.SECONDS);
        assertThat(first.contains("orders")).isFalse();
        assertThat(first.contains("bills")).isTrue();
        assertThat(all).isNotDone();
        announce(List.of(leads("bills", 1)));
        all.get(10, TimeUnit.SECONDS);
    }

    @Test
    void theTopicsAreStillArrivingAfterALongTimeWithoutAController() {
        nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(first.isArriving()).isTrue();
        announce(List.of(leads("orders", 1)));
        assertThat(first.isArriving()).isTrue();
        assertThat(first.isEmpty()).isFalse();
        nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(UnannouncedTopics.EXPECTED_MS));
        announce(List.of());
        assertThat(first.isArriving()).isFalse();
    }

    @Test
    void noValidNameIsCalledUnknownHoweverLongTheFirstMetadataTakes() {
        nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));

        assertThat(first.contains("orders")).isTrue();
        assertThat(first.mayExist("created-meanwhile")).isTrue();
        assertThat(first.mayExist("regent:rights-check")).isFalse();
    }

    @Test
    void furtherPartitionsOfAnAnnouncedTopicAreExpectedForALimitedTime() {
        announce(List.of(leads("orders", 1), leads("bills", SnapshotUpdate.LEADER_DURING_DELETE)));
        assertThat(List.of("orders", "bills", "nowhere"))
                .filteredOn(first::mayExist)
                .containsExactly("orders");

        nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(UnannouncedTopics.EXPECTED_MS));

        assertThat(first.mayExist("orders")).isFalse();
    }

    @Test
    void aTopicThatWasNotThereAtTheStartIsNotWaitedFor() {
        announce(List.of());

        assertThat(first.awaitAnnounced(List.of("nowhere"))).isDone();
        assertThat(first.contains("nowhere")).isFalse();
    }

    @Test
    void nothingIsAnsweredBeforeTheLiveBrokersAreKnown() throws Exception {
        CompletableFuture<Void> wait = first.awaitAnnounced(List.of());
        assertThat(wait).isNotDone();

        announce(List.of());

        wait.get(10, TimeUnit.SECONDS);
    }

    @Test
    void aTopicThatIsDeletedIsNotExpectedAnyMore() {
        announce(List.of(leads("orders", SnapshotUpdate.LEADER_DURING_DELETE)));

        assertThat(first.contains("orders")).isFalse();
        assertThat(first.awaitAnnounced(List.of("orders"))).isDone();
    }

    @Test
    void aTopicThatIsNeverAnnouncedIsExpectedForALimitedTime() {
        announce(List.of());
        nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(UnannouncedTopics.EXPECTED_MS));

        assertThat(first.contains("orders")).isFalse();
        assertThat(first.awaitAnnounced(List.of("orders"))).isDone();
        assertThat(first.awaitAllAnnounced()).isDone();
    }

    @Test
    void theWaitEndsAtItsTimeout() throws Exception {
        UnannouncedTopics impatient = new UnannouncedTopics(cache, List.of("orders"), nowNanos::get, 20);

        impatient.awaitAllAnnounced().get(10, TimeUnit.SECONDS);

        assertThat(impatient.contains("orders")).isTrue();
    }

    @Test
    void aRequestByIdWaitsUntilItsTopicIsAnnounced() throws Exception {
        announce(List.of());
        CompletableFuture<MetadataResponse> response = requestById(first, IDS.get("orders"));

        announce(List.of(leads("orders", 1), leads("bills", 1)));

        assertThat(response.get(10, TimeUnit.SECONDS).data().topics())
                .extracting(topic -> topic.name())
                .containsExactly("orders");
    }

    @Test
    void anIdIsCalledUnknownOnlyWhenAllTopicsAreAnnounced() throws Exception {
        UnannouncedTopics impatient = new UnannouncedTopics(cache, List.of("orders"), nowNanos::get, 20);
        announce(List.of());
        assertThat(requestById(impatient, IDS.get("orders"), null)
                        .get(10, TimeUnit.SECONDS)
                        .data()
                        .topics())
                .isEmpty();

        announce(List.of(leads("orders", 1)));

        assertThat(requestById(impatient, Uuid.randomUuid(), null)
                        .get(10, TimeUnit.SECONDS)
                        .errorCounts())
                .containsOnlyKeys(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aJavaConsumerNeitherFailsOnAnUnknownIdNorLearnsAFalseNameForIt() throws Exception {
        UnannouncedTopics none = new UnannouncedTopics(cache, List.of(), nowNanos::get, 20);
        announce(List.of(leads("orders", 1)));

        MetadataResponse response = requestById(none, Uuid.randomUuid()).get(10, TimeUnit.SECONDS);

        // The consumer's network thread calls this method, which throws if a topic has no name.
        assertThatCode(response::errors).doesNotThrowAnyException();
        try (Metadata client = new Metadata(0, 0, Long.MAX_VALUE, new LogContext(), new ClusterResourceListeners())) {
            client.updateWithCurrentRequestVersion(response, false, 0);
            assertThat(client.topicNames()).isEmpty();
        }
    }

    /** Sends Metadata as a Java consumer does that has subscribed to a regular expression. */
    private CompletableFuture<MetadataResponse> requestById(UnannouncedTopics unannounced, Uuid id) {
        return requestById(unannounced, id, "");
    }

    private CompletableFuture<MetadataResponse> requestById(UnannouncedTopics unannounced, Uuid id, String name) {
        ApiRouter.Builder router = ApiRouter.builder();
        new MetadataHandler("cluster", cache, unannounced, new Standby(), false, null).register(router);
        MetadataRequest body = new MetadataRequest.Builder(List.of(id)).build();
        body.data().topics().getFirst().setName(name);
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.METADATA, body.version(), "consumer", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        Client client = new Client(new CompletableFuture<>());
        router.build().handle(new Request(context, body, client));
        return client.response();
    }

    private record Client(CompletableFuture<MetadataResponse> response) implements Request.Responder {
        @Override
        public void reply(Request request, AbstractResponse sent) {
            response.complete((MetadataResponse) sent);
        }

        @Override
        public void replyNothing(Request request) {
            disconnect(request, "no response");
        }

        @Override
        public void disconnect(Request request, String reason) {
            response.completeExceptionally(new AssertionError(reason));
        }
    }

    private static final class Standby implements LocalController {
        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public OptionalInt controllerId() {
            return OptionalInt.empty();
        }

        @Override
        public boolean mayHaveJustDied(int brokerId) {
            return false;
        }

        @Override
        public CompletableFuture<ControllerResponse> request(Event.Request request) {
            throw new UnsupportedOperationException();
        }
    }
}
