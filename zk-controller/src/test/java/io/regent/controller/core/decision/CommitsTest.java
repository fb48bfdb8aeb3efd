package io.regent.controller.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenCluster;
import io.regent.controller.core.ModelZooKeeper;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerRequests.RandomValues;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.RollCall;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.KnownBrokersZnode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CommitsTest {

    private static final Term TERM = new Term(1, 7, 70);
    private static final List<BrokerRegistration> BROKERS = List.of(broker(1), broker(2), broker(3));
    private final Controller controller = new Controller(TestSettings.DEFAULTS, TERM, OptionalInt.empty());

    @Test
    void aDeadBrokersPartitionsAreWrittenInBoundedCommitsAndEachIsAnnouncedWithItsOwn() {
        int count = 2500;
        ClusterImage image = ClusterImage.of(BROKERS, List.of(topic("orders", count)), Set.of());

        Decision decision = controller.step(image, new Event.BrokersObserved(BROKERS.subList(1, 3)));
        List<Commit> commits = commits(decision);

        List<Commit> writing =
                commits.stream().filter(c -> !c.writes().isEmpty()).toList();
        assertThat(writing).hasSize(count / WriteLimits.MAX_COMMIT_WRITES);
        PartitionSet announced = PartitionSet.EMPTY;
        for (Commit commit : writing) {
            PartitionSet partitions = commit.announcements().leaderAndIsr().get(2);
            assertThat(commit.writes()).hasSizeLessThanOrEqualTo(WriteLimits.MAX_COMMIT_WRITES);
            assertThat(partitions.size()).isEqualTo(commit.writes().size());
            assertThat(announced.minus(partitions))
                    .as("nothing is announced twice")
                    .isEqualTo(announced);
            announced = announced.plus(partitions);
        }
        assertThat(announced.size()).isEqualTo(count);
    }

    @Test
    void topicsInUseAreWrittenAndAnnouncedAPauseBeforeIdleOnes() {
        List<TopicImage> topics = List.of(
                topic("__consumer_offsets", 50), topic("archive", 1000), topic("orders", 12, Replicas.of(2, 1, 3)));
        Decision decision = controller.step(
                ClusterImage.of(BROKERS, topics, Set.of()), new Event.BrokersObserved(BROKERS.subList(1, 3)));

        List<Commit> writing =
                ImmutableList.copyOf(controller.commits(decision, Set.of("archive", "__consumer_offsets"))).stream()
                        .filter(commit -> commit.announcements().leaderAndIsr().containsKey(2))
                        .toList();

        assertThat(Commits.isLargeFailover(decision)).isTrue();
        assertThat(writing)
                .map(commit -> commit.announcements().leaderAndIsr().get(2).size())
                .containsExactly(62, 500, 500);
        assertThat(writing.getFirst().writes()).map(Write::path).noneMatch(path -> path.contains("archive"));
        assertThat(writing)
                .map(Commit::pause)
                .containsExactly(Commit.Pause.BEFORE_IDLE_TOPICS, Commit.Pause.NONE, Commit.Pause.NONE);
    }

    @Test
    void idleTopicsDoNotWaitIfNoOtherTopicChanges() {
        ClusterImage image = ClusterImage.of(BROKERS, List.of(topic("archive", 1000)), Set.of());
        Decision decision = controller.step(image, new Event.BrokersObserved(BROKERS.subList(1, 3)));

        assertThat(ImmutableList.copyOf(controller.commits(decision, Set.of("archive"))))
                .map(Commit::pause)
                .containsOnly(Commit.Pause.NONE);
    }

    @Test
    void partitionsWithoutALeaderGetOneBeforeOthersLoseAFollower() {
        int count = 1000;
        List<TopicImage> topics =
                List.of(topic("followed", count, Replicas.of(2, 1, 3)), topic("led", count, Replicas.of(1, 2, 3)));
        ClusterImage image = ClusterImage.of(BROKERS, topics, Set.of());

        Decision decision = controller.step(image, new Event.BrokersObserved(BROKERS.subList(1, 3)));
        List<String> written = commits(decision).stream()
                .flatMap(commit -> commit.writes().stream())
                .map(Write::path)
                .toList();

        assertThat(written).hasSize(2 * count);
        assertThat(written.subList(0, count)).allMatch(path -> path.startsWith("/brokers/topics/led/"));
    }

    @Test
    void theTopicsOfCoordinatorsAreInTheFirstCommitEvenIfTheyOnlyLoseAFollower() {
        List<TopicImage> topics = List.of(
                topic("Led", 1000, Replicas.of(1, 2, 3)),
                topic("__consumer_offsets", 50, Replicas.of(2, 1, 3)),
                topic("__transaction_state", 50, Replicas.of(1, 2, 3)));
        ClusterImage image = ClusterImage.of(BROKERS, topics, Set.of());

        Decision decision = controller.step(image, new Event.BrokersObserved(BROKERS.subList(1, 3)));

        Commit first = commits(decision).stream()
                .filter(c -> !c.writes().isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(first.writes())
                .filteredOn(write -> write.path().startsWith("/brokers/topics/__"))
                .hasSize(100);
    }

    @Test
    void onlyACommitWithoutALeaderChangeCountsAsOneOfFollowers() {
        List<TopicImage> topics =
                List.of(topic("followed", 1000, Replicas.of(2, 1, 3)), topic("led", 700, Replicas.of(1, 2, 3)));
        ClusterImage image = ClusterImage.of(BROKERS, topics, Set.of());

        Decision decision = controller.step(image, new Event.BrokersObserved(BROKERS.subList(1, 3)));

        assertThat(commits(decision).stream().filter(c -> !c.writes().isEmpty()).map(Commit::followersOnly))
                .as("700 leaders in two commits, of which the second has room for 300 followers")
                .containsExactly(false, false, true, true);
    }

    @Test
    void aLargeTopicIsWrittenBeforeItsPartitions() {
        NewTopic topic = new NewTopic(
                "wide", 9000, (short) 3, new TreeMap<>(), Map.of(), Outcome.OK, new RandomValues(new TopicId(1, 1), 5));
        ClusterImage image = ClusterImage.of(BROKERS, List.of(), Set.of());

        List<Commit> commits =
                commits(controller.step(image, new ControllerRequests.CreateTopics(List.of(topic), false)));

        assertThat(commits.get(0).writes().get(1)).isInstanceOf(Write.Create.class);
        assertThat(commits.get(0).writes().get(1).path()).isEqualTo("/brokers/topics/wide");
        for (Commit commit : commits) {
            assertThat(commit.writes().stream().mapToInt(Write::sizeBytes).sum())
                    .isLessThanOrEqualTo(WriteLimits.MAX_COMMIT_BYTES);
        }
        ModelZooKeeper zooKeeper = new ModelZooKeeper();
        commits.forEach(commit -> zooKeeper.apply(commit.writes()));
        assertThat(zooKeeper.load(BROKERS).partitionCount()).isEqualTo(9000);
    }

    /** Somebody may have put another topic in its place, which has no partitions yet. */
    @Test
    void aTopicIsRewrittenOnlyIfItsPartitionsAreThere() {
        ClusterImage image = ClusterImage.of(BROKERS, List.of(topic("t", 1, Replicas.of(1, 2))), Set.of());
        Decision decision = controller.step(
                image,
                new ControllerRequests.AlterReassignments(
                        new TreeMap<>(Map.of(new PartitionId("t", 0), Optional.of(Replicas.of(2, 3))))));
        assertThat(commits(decision).get(0).writes())
                .startsWith(new Write.Require("/brokers/topics/t/partitions"))
                .element(1)
                .isInstanceOf(Write.Set.class);
    }

    /** The next controller can continue after a crash between any two commits. */
    @Test
    void aControllerThatDiesBetweenTwoCommitsLeavesATopicThatTheNextOneCompletes() {
        NewTopic topic = new NewTopic(
                "wide", 900, (short) 2, new TreeMap<>(), Map.of(), Outcome.OK, new RandomValues(new TopicId(1, 1), 5));
        ClusterImage image = ClusterImage.of(BROKERS, List.of(), Set.of());
        Decision creation = controller.step(image, new ControllerRequests.CreateTopics(List.of(topic), false));
        ModelZooKeeper zooKeeper = new ModelZooKeeper();
        zooKeeper.apply(controller.commits(creation).next().writes());

        Controller next = new Controller(TestSettings.DEFAULTS, new Term(2, 8, 71), OptionalInt.empty());
        Decision takeover =
                next.step(ClusterImage.EMPTY, new Event.ClusterLoaded(zooKeeper.load(BROKERS), new TreeMap<>()));
        next.commits(takeover).forEachRemaining(commit -> zooKeeper.apply(commit.writes()));

        TopicImage completed = zooKeeper.load(BROKERS).topic("wide").orElseThrow();
        for (int number = 0; number < 900; number++) {
            assertThat(completed.state(number).hasLeader()).isTrue();
        }
    }

    @Test
    void aVerdictChangesLeaderAndIsrWithOneWriteForEachPartition() {
        RollCall rollCall = new RollCall(Set.of(1), Set.of(2, 3));
        Decision decision = controller.step(
                knownCluster(),
                new Event.BrokersObserved(BROKERS.subList(1, 3), Set.of(1), BROKERS.subList(0, 1), Set.of(), rollCall));

        assertThat(commits(decision)).flatMap(Commit::writes).hasSize(1000);
        assertFirstIsReplaced(decision.image());
    }

    @Test
    void aRestartIsStoredAsKnownOnlyAfterAllThatItChanges() {
        Decision decision = controller.step(knownCluster(), new Event.BrokersObserved(withFirstRestarted()));

        List<Commit> writing =
                commits(decision).stream().filter(c -> !c.writes().isEmpty()).toList();

        assertThat(writing).hasSizeGreaterThan(2);
        assertThat(writing.getLast().afterAllBefore()).isTrue();
        assertThat(writing.getLast().writes()).map(Write::path).containsExactly(KnownBrokersZnode.PATH);
        assertThat(writing.subList(0, writing.size() - 1))
                .flatMap(Commit::writes)
                .map(Write::path)
                .doesNotContain(KnownBrokersZnode.PATH);
    }

    @Test
    void aControllerThatDiesWhileItHandlesARestartLeavesTheRestToTheNextOne() {
        ClusterImage image = knownCluster();
        Event.BrokersObserved restarted = new Event.BrokersObserved(withFirstRestarted());
        List<Commit> commits = commits(controller.step(image, restarted));

        for (int durable = 0; durable <= commits.size(); durable++) {
            ModelZooKeeper zooKeeper = ModelZooKeeper.holding(image);
            commits.subList(0, durable).forEach(commit -> zooKeeper.apply(commit.writes()));
            Controller next = new Controller(TestSettings.DEFAULTS, new Term(2, 8, 71), OptionalInt.empty());
            ClusterImage after =
                    next.step(ClusterImage.EMPTY, zooKeeper.takeover(restarted)).image();

            assertFirstIsReplaced(after);
        }
    }

    private static void assertFirstIsReplaced(ClusterImage image) {
        PartitionSet.ofAll(image).forEach(partition -> {
            assertThat(image.state(partition).isr()).isEqualTo(Replicas.of(2, 3));
            assertThat(image.state(partition).leader()).isEqualTo(2);
        });
    }

    private static List<BrokerRegistration> withFirstRestarted() {
        return List.of(broker(1).withEpoch(21), broker(2), broker(3));
    }

    /** Known brokers, and 1,000 partitions that need one replica in sync. */
    private static ClusterImage knownCluster() {
        SortedMap<Integer, KnownBrokers.Entry> known = new TreeMap<>();
        BROKERS.forEach(broker -> known.put(broker.id(), new KnownBrokers.Entry(broker.epoch(), 1)));
        return ClusterImage.of(BROKERS, List.of(topic("orders", 1000)), Set.of())
                .edit()
                .loadKnownBrokers(new KnownBrokers(TERM.epoch(), known), true)
                .image();
    }

    @Test
    void allBrokersShareOneSetOfAllPartitions() {
        ClusterImage image = ClusterImage.of(BROKERS, List.of(topic("orders", 100)), Set.of());

        List<Commit> commits =
                commits(controller.step(ClusterImage.EMPTY, new Event.ClusterLoaded(image, new TreeMap<>())));

        Announcements whole = commits.get(commits.size() - 1).announcements();
        assertThat(whole.updateMetadata().get(1))
                .isSameAs(whole.updateMetadata().get(3));
        assertThat(whole.leaderAndIsr().get(2).size()).isEqualTo(100);
    }

    private List<Commit> commits(Decision decision) {
        return ImmutableList.copyOf(controller.commits(decision));
    }

    private static TopicImage topic(String name, int partitions) {
        return topic(name, partitions, Replicas.of(1, 2, 3));
    }

    private static TopicImage topic(String name, int partitions, Replicas replicas) {
        int leader = replicas.get(0);
        Assignment[] assignments = new Assignment[partitions];
        PartitionState[] states = new PartitionState[partitions];
        Arrays.fill(assignments, Assignment.of(replicas));
        Arrays.fill(states, new PartitionState(leader, 0, replicas, LeaderRecovery.RECOVERED, 6, 0));
        return TopicImage.of(name, new TopicId(5, 5), Map.of(), 0, assignments, states);
    }

    private static BrokerRegistration broker(int id) {
        return GivenCluster.broker(id, 10 + id, Optional.empty());
    }
}
