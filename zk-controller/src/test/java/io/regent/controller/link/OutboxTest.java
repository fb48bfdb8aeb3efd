package io.regent.controller.link;

import static io.regent.controller.link.Fixtures.broker;
import static io.regent.controller.link.Fixtures.image;
import static io.regent.controller.link.Fixtures.to1;
import static io.regent.controller.link.Fixtures.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.NewReplicas;
import io.regent.controller.core.decision.StopReplica;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {

    private static final int MAX_BYTES = 100_000_000;
    private static final PartitionId A0 = new PartitionId("a", 0);
    private static final PartitionId A1 = new PartitionId("a", 1);

    private final Outbox outbox = new Outbox(1, MAX_BYTES);
    private final List<Served> served = new ArrayList<>();
    private final List<StopReplica> stopped = new ArrayList<>();

    /** A partition that the broker has to lead or follow, in this leader epoch. */
    private record Served(PartitionId partition, int leaderEpoch, boolean isNew) {}

    private static List<Served> served(List<TopicStates> topics) {
        List<Served> served = new ArrayList<>();
        for (TopicStates topic : topics) {
            for (int number = topic.next(0); number >= 0; number = topic.next(number + 1)) {
                PartitionId partition = new PartitionId(topic.name(), number);
                served.add(new Served(
                        partition, topic.image(number).state(partition).leaderEpoch(), topic.isNew(number)));
            }
        }
        return served;
    }

    private void drain() {
        for (Optional<Outbox.Batch> batch = outbox.next(false); batch.isPresent(); batch = outbox.next(false)) {
            if (batch.get() instanceof Outbox.Batch.LeaderAndIsr orders) {
                served.addAll(served(orders.topics()));
            } else if (batch.get() instanceof Outbox.Batch.StopReplicas orders) {
                stopped.addAll(orders.stops());
            }
        }
        assertThat(outbox.isEmpty()).isTrue();
    }

    private static ClusterImage cluster(int leaderEpoch) {
        return image(List.of(), topic("a", 3, leaderEpoch));
    }

    private <T extends Outbox.Batch> T next(Class<T> type) {
        return type.cast(outbox.next(false).orElseThrow());
    }

    /** Past the first UpdateMetadata, which says who rules. */
    private void begun() {
        outbox.add(to1(ClusterImage.EMPTY, PartitionSet.EMPTY, PartitionSet.EMPTY));
        next(Outbox.Batch.UpdateMetadata.class);
    }

    @Test
    void theControllerIsAnnouncedBeforeAnythingElse() {
        PartitionSet all = PartitionSet.ofAll(cluster(1));
        outbox.add(to1(cluster(1), all, all));
        assertThat(next(Outbox.Batch.UpdateMetadata.class).topics()).isEmpty();
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(3);
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics())).hasSize(3);
        assertThat(outbox.next(false)).isEmpty();
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void metadataIsMuchWhenMuchWasAddedSinceTheLastQuietPeriod() {
        begun();
        ClusterImage large = image(List.of(), topic("a", Outbox.MUCH_METADATA, 1));
        PartitionSet half = PartitionSet.of(IntStream.range(0, Outbox.MUCH_METADATA / 2)
                .mapToObj(number -> new PartitionId("a", number))
                .toList());

        outbox.add(to1(large, PartitionSet.EMPTY, half));
        assertThat(outbox.hasMuchMetadata()).isFalse();
        drain();
        outbox.add(to1(large, PartitionSet.EMPTY, half));
        assertThat(outbox.hasMuchMetadata()).as("in parts").isTrue();
        drain();
        assertThat(outbox.hasMuchMetadata()).as("with none left").isFalse();

        outbox.quietPeriodBegan();
        outbox.add(to1(large, PartitionSet.EMPTY, half));
        assertThat(outbox.hasMuchMetadata()).as("after a lull").isFalse();
        outbox.add(to1(large, PartitionSet.EMPTY, PartitionSet.ofAll(large)));
        assertThat(outbox.hasMuchMetadata()).as("at once").isTrue();
    }

    @Test
    void announcementsForOtherBrokersAreNotSent() {
        begun();
        Outbox other = new Outbox(2, MAX_BYTES);
        PartitionSet all = PartitionSet.ofAll(cluster(1));
        other.add(to1(cluster(1), all, all));
        assertThat(other.isEmpty()).isTrue();
    }

    @Test
    void onlyTheNewestStateOfEachPartitionIsSent() {
        begun();
        outbox.add(to1(cluster(1), PartitionSet.of(A0, A1), PartitionSet.of(A0, A1)));
        outbox.add(to1(cluster(2), PartitionSet.of(A1), PartitionSet.of(A1)));

        assertThat(outbox.size()).isEqualTo(4);
        drain();
        assertThat(served).extracting(Served::leaderEpoch).containsExactly(1, 2);
    }

    @Test
    void aStoppedPartitionGetsNoLeaderAndIsr() {
        begun();
        outbox.add(to1(cluster(1), PartitionSet.of(A0, A1), PartitionSet.EMPTY));
        outbox.add(to1(cluster(1), PartitionSet.EMPTY, PartitionSet.EMPTY, new StopReplica(A0, 1, false)));
        drain();
        assertThat(stopped).extracting(StopReplica::partition).containsExactly(A0);
        assertThat(served).extracting(Served::partition).containsExactly(A1);
    }

    @Test
    void aLaterLeaderAndIsrCancelsAStopButNoDeletion() {
        begun();
        outbox.add(to1(
                cluster(1),
                PartitionSet.EMPTY,
                PartitionSet.EMPTY,
                new StopReplica(A0, 1, false),
                new StopReplica(A1, StopReplica.DURING_DELETE, true)));
        outbox.add(to1(cluster(2), PartitionSet.of(A0, A1), PartitionSet.EMPTY));
        drain();
        assertThat(stopped).extracting(StopReplica::partition).containsExactly(A1);
    }

    @Test
    void aReplicaThatIsMovedBackIsNotDeletedByAWaitingStopReplica() {
        begun();
        outbox.add(to1(cluster(1), PartitionSet.EMPTY, PartitionSet.EMPTY, new StopReplica(A0, 1, true)));
        outbox.add(to1(cluster(2), PartitionSet.of(A0), PartitionSet.EMPTY));
        drain();
        assertThat(stopped).isEmpty();
        assertThat(served).extracting(Served::partition).containsExactly(A0);
    }

    @Test
    void aReplicaThatIsAddedIsNewOnItsBrokerOnly() {
        begun();
        outbox.add(new Announcements(
                cluster(0),
                Fixtures.map(PartitionSet.of(A0, A1)),
                new NewReplicas(
                        PartitionSet.EMPTY, new TreeMap<>(Map.of(1, PartitionSet.of(A0), 2, PartitionSet.of(A1)))),
                new TreeMap<>(),
                new TreeMap<>()));
        drain();
        assertThat(served).extracting(Served::isNew).containsExactly(true, false);
    }

    @Test
    void aNewPartitionStaysNewUntilItWasSent() {
        begun();
        outbox.add(new Announcements(
                cluster(0),
                Fixtures.map(PartitionSet.of(A0)),
                new NewReplicas(PartitionSet.of(A0), new TreeMap<>()),
                new TreeMap<>(),
                new TreeMap<>()));
        outbox.add(to1(cluster(1), PartitionSet.of(A0, A1), PartitionSet.EMPTY));
        drain();
        assertThat(served).extracting(Served::isNew).containsExactly(true, false);
    }

    @Test
    void newerStatesReplacePartsOfALargeAnnouncement() {
        begun();
        ClusterImage older = image(List.of(), topic("wide", 5_000, 1));
        ClusterImage newer = image(List.of(), topic("wide", 5_000, 2));
        PartitionSet changed = PartitionSet.of(new PartitionId("wide", 7), new PartitionId("wide", 4_999));
        outbox.add(to1(older, PartitionSet.ofAll(older), PartitionSet.EMPTY));
        outbox.add(to1(newer, changed, PartitionSet.EMPTY));
        assertThat(outbox.size()).isEqualTo(5_000);

        next(Outbox.Batch.UpdateMetadata.class);
        List<Served> led = served(next(Outbox.Batch.LeaderAndIsr.class).topics());
        assertThat(led)
                .hasSize(5_000)
                .allSatisfy(
                        each -> assertThat(each.leaderEpoch()).isEqualTo(changed.contains(each.partition()) ? 2 : 1));
        outbox.add(to1(newer, PartitionSet.ofAll(newer), PartitionSet.EMPTY));
        outbox.add(to1(older, changed, PartitionSet.EMPTY));
        assertThat(outbox.size()).isEqualTo(5_000);
    }

    @Test
    void aRecreatedTopicIsSentWithItsNewId() {
        begun();
        TopicImage old = topic("wide", 5, 1);
        Assignment[] assignments = {Assignment.of(Replicas.of(1, 2)), Assignment.of(Replicas.of(1, 2))};
        PartitionState[] states = {old.state(0), old.state(1)};
        TopicImage young = TopicImage.of("wide", new TopicId(8, 8), Map.of(), 0, assignments, states);
        outbox.add(to1(image(List.of(), old), PartitionSet.EMPTY, PartitionSet.ofAll(image(List.of(), old))));
        outbox.add(to1(image(List.of(), young), PartitionSet.EMPTY, PartitionSet.ofAll(image(List.of(), young))));

        assertThat(next(Outbox.Batch.UpdateMetadata.class).topics())
                .singleElement()
                .satisfies(sent -> {
                    assertThat(sent.size()).isEqualTo(5);
                    assertThat(TopicSerializer.id(sent)).isEqualTo(new TopicId(8, 8));
                });
    }

    @Test
    void metadataIsSentInRequestsOfLimitedSize() {
        begun();
        ClusterImage image = image(List.of(), topic("wide", 60_000, 1));
        PartitionSet all = PartitionSet.ofAll(image);
        outbox.add(to1(image, PartitionSet.EMPTY, all));
        outbox.add(to1(image, PartitionSet.of(new PartitionId("wide", 1)), PartitionSet.EMPTY));

        Set<PartitionId> sent = new HashSet<>();
        int chunks = 0;
        int leaderAndIsrAfterChunks = -1;
        for (Optional<Outbox.Batch> batch = outbox.next(false); batch.isPresent(); batch = outbox.next(false)) {
            switch (batch.get()) {
                case Outbox.Batch.UpdateMetadata metadata -> {
                    served(metadata.topics())
                            .forEach(each ->
                                    assertThat(sent.add(each.partition())).isTrue());
                    chunks++;
                    assertThat(metadata.topics().stream()
                                    .mapToInt(TopicStates::bytes)
                                    .sum())
                            .isLessThan(Outbox.METADATA_BYTES + 1_000);
                }
                case Outbox.Batch.LeaderAndIsr any -> leaderAndIsrAfterChunks = chunks;
                case Outbox.Batch.StopReplicas any -> throw new AssertionError(any);
            }
        }
        assertThat(sent).hasSize(60_000);
        assertThat(chunks).isGreaterThan(1);
        assertThat(leaderAndIsrAfterChunks).as("a long one holds nothing up").isLessThan(chunks);
    }

    private static Announcements newPartition(ClusterImage image, PartitionId partition, boolean isReplica) {
        return new Announcements(
                image,
                isReplica ? Fixtures.map(PartitionSet.of(partition)) : new TreeMap<>(),
                new NewReplicas(PartitionSet.of(partition), new TreeMap<>()),
                new TreeMap<>(),
                Fixtures.map(PartitionSet.of(partition)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UpdateMetadata", "LeaderAndIsr", "StopReplicas"})
    void aNewLiveBrokerIsSentBeforeTheNextLeaderAndIsr(String onItsWay) {
        begun();
        ClusterImage without = image(List.of(broker(1, 11, 1)), topic("a", 3, 1));
        outbox.add(to1(without, PartitionSet.EMPTY, PartitionSet.EMPTY));
        next(Outbox.Batch.UpdateMetadata.class);
        switch (onItsWay) {
            case "UpdateMetadata" -> outbox.add(to1(without, PartitionSet.EMPTY, PartitionSet.of(A1)));
            case "LeaderAndIsr" -> outbox.add(leaderAndIsr(without, PartitionSet.of(A1)));
            default -> outbox.add(stops(without, new StopReplica(A1, 1, false)));
        }
        assertThat(outbox.next(false)).get().extracting(Object::getClass).hasToString("class " + className(onItsWay));

        ClusterImage with = image(List.of(broker(1, 11, 1), broker(2, 22, 2)), topic("a", 3, 2));
        outbox.add(to1(with, PartitionSet.EMPTY, PartitionSet.EMPTY));
        outbox.add(leaderAndIsr(with, PartitionSet.of(A0)));

        assertThat(next(Outbox.Batch.UpdateMetadata.class).image().isLive(2)).isTrue();
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics()))
                .extracting(Served::partition)
                .contains(A0);
    }

    private static String className(String batch) {
        return Outbox.Batch.class.getName() + "$" + batch;
    }

    private static Announcements leaderAndIsr(ClusterImage image, PartitionSet partitions) {
        return new Announcements(image, Fixtures.map(partitions), NewReplicas.NONE, new TreeMap<>(), new TreeMap<>());
    }

    private static Announcements stops(ClusterImage image, StopReplica... stops) {
        return new Announcements(
                image, new TreeMap<>(), NewReplicas.NONE, Fixtures.map(List.of(stops)), new TreeMap<>());
    }

    @Test
    void aReplicaOfADeletedTopicIsStoppedBeforeTheRecreatedTopicIsSent() {
        begun();
        outbox.add(stops(cluster(1), new StopReplica(A0, StopReplica.DURING_DELETE, true)));
        outbox.add(leaderAndIsr(image(List.of(), anew("a")), PartitionSet.of(A0)));

        assertThat(next(Outbox.Batch.StopReplicas.class).stops())
                .extracting(StopReplica::partition)
                .containsExactly(A0);
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(1);
        assertThat(outbox.next(false)).isEmpty();
    }

    @Test
    void aReplicaThatWasMovedAwayIsDeletedBeforeTheRecreatedTopicIsSent() {
        begun();
        outbox.add(stops(cluster(1), new StopReplica(A0, 1, true), new StopReplica(A1, 1, false)));
        outbox.add(leaderAndIsr(image(List.of(), anew("a")), PartitionSet.of(A0, A1)));

        assertThat(next(Outbox.Batch.StopReplicas.class).stops())
                .extracting(StopReplica::partition)
                .containsExactly(A0);
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(2);
        assertThat(outbox.next(false)).isEmpty();
    }

    @Test
    void partitionsOfADeletedTopicAreNotSentUnderTheIdOfTheRecreatedOne() {
        begun();
        PartitionId third = new PartitionId("a", 2);
        outbox.add(leaderAndIsr(cluster(1), PartitionSet.of(A1, third)));
        outbox.add(leaderAndIsr(image(List.of(), anew("a")), PartitionSet.of(A0)));

        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics()))
                .extracting(Served::partition)
                .containsExactly(A0);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void aDeletedTopicGetsNoLeaderAndIsr() {
        begun();
        outbox.add(leaderAndIsr(cluster(1), PartitionSet.of(A0)));
        outbox.add(to1(ClusterImage.EMPTY, PartitionSet.EMPTY, PartitionSet.EMPTY));
        next(Outbox.Batch.UpdateMetadata.class);
        assertThat(outbox.next(false)).isEmpty();
        assertThat(outbox.isEmpty()).isTrue();
    }

    /** Another topic of this name, with two partitions. */
    private static TopicImage anew(String name) {
        TopicImage like = topic(name, 2, 0);
        Assignment[] assignments = {like.assignment(0), like.assignment(1)};
        PartitionState[] states = {like.state(0), like.state(1)};
        return TopicImage.of(name, new TopicId(8, 8), Map.of(), 0, assignments, states);
    }

    private static Announcements everything(ClusterImage image) {
        PartitionSet all = PartitionSet.ofAll(image);
        return new Announcements(
                image,
                Fixtures.map(all),
                NewReplicas.NONE,
                new TreeMap<>(),
                Fixtures.map(all),
                new TreeSet<>(Set.of(1)));
    }

    @Test
    void aBrokerThatHasJustStartedGetsAllMetadataBeforeLeaderAndIsr() {
        outbox.brokerHasNoState();
        ClusterImage wide = image(List.of(), topic("wide", 20_000, 1));
        PartitionId changed = new PartitionId("wide", 7);
        outbox.add(to1(wide, PartitionSet.of(changed), PartitionSet.of(changed)));
        assertThat(next(Outbox.Batch.UpdateMetadata.class).topics()).isEmpty();
        assertThat(outbox.next(false)).as("a part").isEmpty();

        outbox.add(everything(wide));
        int heardOf = 0;
        Outbox.Batch next = outbox.next(false).orElseThrow();
        while (next instanceof Outbox.Batch.UpdateMetadata metadata) {
            heardOf += served(metadata.topics()).size();
            next = outbox.next(false).orElseThrow();
        }
        assertThat(heardOf).isEqualTo(20_000);
        assertThat(served(((Outbox.Batch.LeaderAndIsr) next).topics())).hasSize(20_000);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void aBrokerThatHasJustStartedGetsLeaderAndIsrBeforeStopReplica() {
        outbox.brokerHasNoState();
        outbox.add(everything(cluster(1)));
        next(Outbox.Batch.UpdateMetadata.class);
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics())).hasSize(3);
        outbox.add(stops(cluster(2), new StopReplica(A1, 2, true)));
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(3);
        assertThat(next(Outbox.Batch.StopReplicas.class).stops())
                .extracting(StopReplica::partition)
                .containsExactly(A1);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void aBrokerFoundToHaveNoStateLaterStillGetsAllMetadataFirst() {
        outbox.add(everything(cluster(1)));
        outbox.brokerHasNoState();
        assertThat(next(Outbox.Batch.UpdateMetadata.class).topics()).isEmpty();
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics())).hasSize(3);
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(3);
    }

    @Test
    void aBrokerWithStateGetsLeaderAndIsrBeforeTheCompleteMetadata() {
        begun();
        outbox.add(everything(cluster(1)));
        next(Outbox.Batch.LeaderAndIsr.class);
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics())).hasSize(3);
    }

    @Test
    void aNewPartitionsMetadataFollowsItsLeaderAndIsrAndPrecedesTheNext() {
        begun();
        outbox.add(newPartition(cluster(0), A0, true), PartitionSet.of(A0));
        assertThat(served(next(Outbox.Batch.LeaderAndIsr.class).topics())).hasSize(1);
        assertThat(outbox.next(false)).isEmpty();
        assertThat(outbox.isEmpty()).isFalse();

        outbox.served(PartitionSet.of(A0));
        outbox.add(leaderAndIsr(cluster(0), PartitionSet.of(A1)));

        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics()))
                .extracting(Served::partition)
                .containsExactly(A0);
        next(Outbox.Batch.LeaderAndIsr.class);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void theNewPartitionsOfATopicAreAnnouncedTogether() {
        begun();
        outbox.add(to1(cluster(0), PartitionSet.EMPTY, PartitionSet.of(A0, A1)), PartitionSet.of(A0, A1));

        outbox.served(PartitionSet.of(A1));
        assertThat(outbox.next(false)).isEmpty();

        outbox.served(PartitionSet.of(A0));
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics()))
                .extracting(Served::partition)
                .containsExactly(A0, A1);
    }

    @Test
    void newerMetadataOfANewPartitionIsNotHeldBack() {
        begun();
        outbox.add(newPartition(cluster(0), A0, false), PartitionSet.of(A0));
        assertThat(outbox.next(false)).isEmpty();
        outbox.add(to1(cluster(1), PartitionSet.EMPTY, PartitionSet.of(A0)));
        assertThat(served(next(Outbox.Batch.UpdateMetadata.class).topics()))
                .extracting(Served::leaderEpoch)
                .containsExactly(1);
    }

    @Test
    void aStreamOfNewPartitionsDoesNotBlockLeaderAndIsr() {
        begun();
        outbox.add(leaderAndIsr(cluster(0), PartitionSet.of(A1)));
        int requests = 0;
        do {
            outbox.add(newPartition(cluster(0), A0, false));
            requests++;
        } while (outbox.next(false).orElseThrow() instanceof Outbox.Batch.UpdateMetadata && requests < 1_000);
        assertThat(requests).isEqualTo(Outbox.MAX_BEFORE_LEADER_AND_ISR + 1);
    }
}
