package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Throttles;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.Throttle;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.ThrottlesZnode;
import io.regent.zk.client.ZkFixture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plans, marks and throttles in ZooKeeper. */
@Tag("thorough")
class PlanStoreTest extends LossyStore {

    private static final String ORDERS = "/config/topics/orders";
    private static final String BROKER = "/config/brokers/1";
    private static final Throttles WANTED = Throttles.of(List.of(move("orders", 0)), Set.of(1), 100);

    private Term term;
    private OperationZnodes znodes;

    @BeforeEach
    void win() throws Exception {
        zk.createTopic("orders", "[1]", 1, "[1]");
        store.runForController();
        term = probe.awaitEvent(StoreEvent.Loaded.class).term();
        znodes = new OperationZnodes(session);
    }

    @Test
    void throttlesOfOthersAreThereAgainAfterwards() throws Exception {
        Map<String, String> topic = Map.of(Throttle.LEADER_REPLICAS, "7:1", "retention.ms", "5");
        Map<String, String> broker = Map.of(Throttle.LEADER_RATE, "900");
        zk.create(ORDERS, new String(ConfigZnode.encode(topic), StandardCharsets.UTF_8));
        zk.create(BROKER, new String(ConfigZnode.encode(broker), StandardCharsets.UTF_8));

        throttle(0, WANTED);
        throttle(1, WANTED);
        assertThat(config(ORDERS))
                .containsEntry(Throttle.LEADER_REPLICAS, "7:1,0:1")
                .containsEntry(Throttle.FOLLOWER_REPLICAS, "0:2");
        assertThat(config(BROKER)).isEqualTo(Map.of(Throttle.LEADER_RATE, "100", Throttle.FOLLOWER_RATE, "100"));
        assertThat(zk.stat(ConfigChangeZnode.PARENT).getNumChildren())
                .as("one notification for each change")
                .isEqualTo(2);

        throttle(2, Throttles.NONE);
        assertThat(config(ORDERS)).isEqualTo(topic);
        assertThat(config(BROKER)).isEqualTo(broker);
        assertThat(zk.exists(ThrottlesZnode.PATH)).isFalse();
    }

    @Test
    void aFencedTermWritesNoThrottle() throws Exception {
        zk.set("/controller_epoch", "9");

        store.commit(term, 0, List.of(new Write.SetThrottles(WANTED)));

        probe.awaitEvent(StoreEvent.CommitFailed.class);
        assertThat(List.of(zk.exists(ORDERS), zk.exists(BROKER), zk.exists(ThrottlesZnode.PATH)))
                .containsOnly(false);
    }

    @Test
    void aThrottleWhoseReplyIsLostIsOnRecord() throws Exception {
        proxy.loseNextMulti();

        store.commit(term, 0, List.of(new Write.SetThrottles(WANTED)));

        probe.awaitEvent(StoreEvent.Committed.class);
        assertThat(zk.stat(ConfigChangeZnode.PARENT).getNumChildren())
                .as("one notification for each change")
                .isEqualTo(2);
        assertThat(config(BROKER)).containsKey(Throttle.LEADER_RATE);
        assertThat(ThrottlesZnode.decode(ZkFixture.bytes(zk.read(ThrottlesZnode.PATH))))
                .containsOnlyKeys(BROKER, ORDERS);
    }

    @Test
    void aDeletedTopicGetsNoConfiguration() throws Exception {
        store.commit(term, 0, List.of(new Write.SetThrottles(Throttles.of(List.of(move("gone", 0)), Set.of(), 100))));

        probe.awaitEvent(StoreEvent.CommitCollided.class);
        assertThat(zk.exists("/config/topics/gone")).isFalse();
    }

    @Test
    void theThrottlesOfTheMostMovesWithTheLongestNamesFitTheirMultis() throws Exception {
        List<Move> moves = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            String name = "t".repeat(245) + (1_000 + i);
            zk.createInBackground(ConfigZnode.topicPath(name), "{\"version\":1,\"config\":{}}");
            moves.add(new Move(
                    new PartitionId(name, 99_999),
                    TopicId.NONE,
                    Replicas.of(1001, 1002, 1003, 1004, 1005),
                    Replicas.of(1006, 1007, 1008),
                    0));
        }
        zk.create(ORDERS, "{\"version\":1,\"config\":{}}");

        throttle(
                0,
                Throttles.of(moves, IntStream.range(1_000, 1_500).boxed().collect(Collectors.toSet()), 1_000_000_000));

        assertThat(ThrottlesZnode.decode(ZkFixture.bytes(zk.read(ThrottlesZnode.PATH))))
                .hasSize(1_500);
    }

    @Test
    void aPlanIsReadAsItWasStoredOrNotAtAll() throws Exception {
        Plan plan = plan("p", PlanZnodes.MOVES_PER_CHUNK + 1);
        assertThat(get(znodes.storePlan(get(znodes.read()), plan, BrokerMarks.NONE)))
                .isTrue();
        probe.awaitObserved(Event.PlanObserved.class, seen -> seen.head().equals(Optional.of(plan.head())));
        assertThat(moves(plan)).isEqualTo(plan.moves());

        String last = PlanZnodes.chunkPaths(plan.head()).getLast();
        zk.set(last, "garbage");
        assertThat(moves(plan)).isEmpty();
        zk.delete(last);
        assertThat(moves(plan)).isEmpty();
    }

    @Test
    void ofWritersThatReadTheSameStateOnlyOneSucceeds() throws Exception {
        OperationZnodes.Stored read = get(znodes.read());
        BrokerMarks first = BrokerMarks.NONE.withMaintenance(Set.of(1), 5);

        assertThat(get(znodes.setMarks(read, first))).isTrue();
        assertThat(get(znodes.setMarks(read, BrokerMarks.NONE.withMaintenance(Set.of(2), 5))))
                .isFalse();
        assertThat(get(znodes.storePlan(read, plan("late", 1), BrokerMarks.NONE)))
                .isFalse();

        assertThat(get(znodes.read()).marks()).isEqualTo(first);
        assertThat(zk.exists(PlanZnodes.HEAD)).isFalse();
        assertThat(zk.exists(PlanZnodes.chunksPath("late"))).isFalse();
    }

    @Test
    void writersOfMarksKeepTheFieldsOfOtherReleases() throws Exception {
        BrokerMarks left = BrokerMarks.NONE
                .withDrained(Set.of(2))
                .withMaintenance(Set.of(2), 5)
                .withoutMaintenance(Set.of(2));
        get(znodes.setMarks(get(znodes.read()), left));
        String foreign = "\"short_of_space\":[1],\"later\":{\"drained\":[0.5,null]}";
        addFields(BrokerMarksZnode.PATH, foreign);

        assertThat(get(znodes.setMarks(get(znodes.read()), BrokerMarks.NONE))).isTrue();
        assertThat(zk.read(BrokerMarksZnode.PATH)).contains(foreign).doesNotContain("left_maintenance");

        assertThat(get(znodes.storePlan(get(znodes.read()), plan("p", 1), left)))
                .isTrue();
        assertThat(zk.read(BrokerMarksZnode.PATH)).contains(foreign);
        assertThat(get(znodes.read()).marks()).isEqualTo(left);
    }

    @Test
    void unreadableMarksAreReplacedEntirely() throws Exception {
        get(znodes.setMarks(get(znodes.read()), BrokerMarks.NONE));
        addFields(BrokerMarksZnode.PATH, "\"left_maintenance\":true,\"later\":1");

        get(znodes.setMarks(get(znodes.read()), BrokerMarks.NONE));

        assertThat(zk.read(BrokerMarksZnode.PATH)).doesNotContain("left_maintenance", "later");
    }

    @Test
    void aPlanKeepsTheFieldsOfOtherReleasesUntilItIsReplaced() throws Exception {
        Plan plan = plan("p", 1);
        get(znodes.storePlan(get(znodes.read()), plan, BrokerMarks.NONE));
        addFields(PlanZnodes.HEAD, "\"accepts_later\":true");
        PlanHead paused = plan.head().withCommand(PlanHead.Command.PAUSE);

        get(znodes.setHead(get(znodes.read()), paused));
        assertThat(get(znodes.read()).head()).contains(paused);
        assertThat(zk.read(PlanZnodes.HEAD)).contains("accepts_later");

        get(znodes.storePlan(get(znodes.read()), plan("next", 1), BrokerMarks.NONE));
        assertThat(zk.read(PlanZnodes.HEAD)).doesNotContain("accepts_later");
    }

    private void addFields(String path, String fields) throws Exception {
        zk.set(path, "{" + fields + "," + zk.read(path).substring(1));
    }

    @Test
    void aPlanIsStoredDespiteALostReply() throws Exception {
        Plan plan = plan("p", 1);
        OperationZnodes.Stored read = get(znodes.read());
        proxy.loseNextMulti();

        assertThat(get(znodes.storePlan(read, plan, BrokerMarks.NONE))).isTrue();

        assertThat(proxy.losses()).isEqualTo(1);
        assertThat(get(znodes.read()).openPlan()).contains(plan.head());
    }

    @Test
    void aRepeatedWriteKeepsThePlanThatAnotherCommandHasPausedMeanwhile() throws Exception {
        Plan plan = plan("p", 1);
        OperationZnodes.Stored read = get(znodes.read());
        get(znodes.storePlan(read, plan, BrokerMarks.NONE));
        get(znodes.setHead(get(znodes.read()), plan.head().withCommand(PlanHead.Command.PAUSE)));

        assertThat(get(znodes.storePlan(read, plan, BrokerMarks.NONE))).isTrue();

        assertThat(moves(plan)).isEqualTo(plan.moves());
    }

    @Test
    void throttlesBelongToAPlanOnlyWhileItIsOpen() throws Exception {
        throttle(0, WANTED);
        assertThat(get(znodes.throttlesOfOpenPlan())).isEmpty();

        get(znodes.storePlan(get(znodes.read()), plan("p", 1), BrokerMarks.NONE));
        assertThat(get(znodes.throttlesOfOpenPlan())).containsOnlyKeys(BROKER, ORDERS);
    }

    private List<Move> moves(Plan plan) {
        probe.forget();
        store.readMoves(term, plan.head());
        return probe.awaitEvent(StoreEvent.MovesRead.class).moves();
    }

    private void throttle(long ticket, Throttles wanted) {
        store.commit(term, ticket, List.of(new Write.SetThrottles(wanted)));
        probe.awaitEvent(StoreEvent.Committed.class, done -> done.ticket() == ticket);
    }

    private Map<String, String> config(String path) throws Exception {
        return ConfigZnode.decode(path, ZkFixture.bytes(zk.read(path)));
    }

    private static Move move(String topic, int partition) {
        return new Move(new PartitionId(topic, partition), TopicId.NONE, Replicas.of(1), Replicas.of(2), 10);
    }

    private static Plan plan(String id, int moves) {
        return new Plan(
                new PlanHead(
                        id,
                        PlanHead.Origin.OPERATOR,
                        0,
                        moves,
                        new TreeSet<>(),
                        PlanHead.Command.RUN,
                        OptionalLong.empty(),
                        5),
                IntStream.range(0, moves)
                        .mapToObj(number -> move("orders", number))
                        .toList());
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }
}
