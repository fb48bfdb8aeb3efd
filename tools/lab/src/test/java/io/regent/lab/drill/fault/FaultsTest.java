package io.regent.lab.drill.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.Ensemble;
import io.regent.lab.drill.system.OwnNodes;
import io.regent.lab.drill.system.Site;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class FaultsTest {
    private static final FailureRules REGENT = new FailureRules(
            Map.of(
                    "regent.failure.detection", "connection",
                    "regent.failure.silence.timeout.ms", "2000",
                    "regent.failure.disk.stall.timeout.ms", "1000",
                    "zookeeper.session.timeout.ms", "18000"),
            4);

    private final RecordingScene scene = new RecordingScene();

    /** Broker 2 of three is the victim. Each action leaves its name. */
    private static final class RecordingScene implements Scene, ClusterUnderTest, OwnNodes {
        private final List<String> events = new ArrayList<>();
        private final List<Stage> stages = new ArrayList<>();
        private int round = 1;
        private String failing = "";
        private FailureRules rules = REGENT;
        private Optional<BrokerAddress> killedBefore = Optional.empty();
        private Site site = Site.host(2, 3);

        @Override
        public ClusterUnderTest cluster() {
            return this;
        }

        @Override
        public BrokerAddress victim() {
            return brokers().get(1);
        }

        @Override
        public BrokerAddress awaitController() {
            return victim();
        }

        @Override
        public void drained(DrainOutcome outcome) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Path directory() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<BrokerAddress> brokers() {
            return List.of(broker(1), broker(2), broker(3));
        }

        private static BrokerAddress broker(int id) {
            return new BrokerAddress(id, "127.0.0.1", 9091 + id);
        }

        @Override
        public String topic() {
            return "topic";
        }

        @Override
        public int round() {
            return round;
        }

        @Override
        public CuratorFramework zooKeeperSession() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sleep(long ms) {
            events.add("sleep " + ms);
        }

        @Override
        public void damageLogs(List<BrokerAddress> down, Runnable damage) {
            damage.run();
        }

        @Override
        public void startSupervised(BrokerAddress broker) {
            events.add("supervise " + broker.id());
        }

        @Override
        public boolean runs(BrokerAddress broker) {
            return true;
        }

        @Override
        public String cutUnflushedTails(BrokerAddress broker) {
            return "damage " + broker.id();
        }

        @Override
        public void assumeFlushed() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void imitateReboot(BrokerAddress broker) {
            events.add("reboot " + broker.id());
        }

        @Override
        public void readValues(BrokerAddress broker, TopicPartition partition, Consumer<byte[]> values) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void begin() {
            events.clear();
        }

        @Override
        public void mark(Stage stage, BrokerAddress broker, String text) {
            mark(stage, text);
        }

        @Override
        public void mark(Stage stage, String text) {
            events.add(text);
            stages.add(stage);
        }

        @Override
        public boolean await(BooleanSupplier condition) {
            return condition.getAsBoolean();
        }

        @Override
        public boolean awaitDeclaredDead(BrokerAddress broker) {
            return true;
        }

        @Override
        public boolean awaitInSync(BrokerAddress broker) {
            return succeeds("await " + broker.id());
        }

        @Override
        public boolean electPreferredLeaders() {
            return succeeds("elect");
        }

        @Override
        public boolean passesProbe(BrokerAddress broker) {
            return succeeds("probe " + broker.id());
        }

        @Override
        public Optional<String> runMaintenance(String action, BrokerAddress broker, Predicate<BooleanSupplier> await) {
            return succeeds(action + " " + broker.id()) ? Optional.empty() : Optional.of("refused");
        }

        private boolean succeeds(String action) {
            events.add(action);
            return !action.equals(failing);
        }

        @Override
        public String description() {
            return "a fake";
        }

        @Override
        public ClientSettings clientSettings() {
            return ClientSettings.NONE;
        }

        @Override
        public String bootstrap() {
            return "";
        }

        @Override
        public Optional<String> zooKeeper() {
            return Optional.empty();
        }

        @Override
        public OwnNodes nodes() {
            return this;
        }

        @Override
        public String kill(BrokerAddress victim) {
            return "kill " + victim.id();
        }

        @Override
        public boolean canRestart() {
            return true;
        }

        @Override
        public String restart(BrokerAddress victim) {
            return "start " + victim.id();
        }

        @Override
        public String stop(BrokerAddress broker) {
            return "stop " + broker.id();
        }

        @Override
        public String pause(BrokerAddress broker) {
            return "pause " + broker.id();
        }

        @Override
        public String resume(BrokerAddress broker) {
            return "resume " + broker.id();
        }

        @Override
        public String cutOff(BrokerAddress broker, boolean fromZooKeeperOnly) {
            return "cut " + broker.id() + (fromZooKeeperOnly ? " from ZooKeeper" : "");
        }

        @Override
        public void cutOff(Site lost) {
            events.add("cut " + lost.brokers() + lost.servers());
        }

        @Override
        public String reconnect(BrokerAddress broker) {
            return "reconnect " + broker.id();
        }

        @Override
        public String fillDisk(BrokerAddress broker) {
            return "fill " + broker.id();
        }

        @Override
        public String stallDisk(BrokerAddress broker) {
            return "stall " + broker.id();
        }

        @Override
        public String slowDownZooKeeper(long syncMs) {
            return "syncs take " + syncMs;
        }

        @Override
        public String restoreZooKeeperDisks() {
            return "restore ZooKeeper";
        }

        @Override
        public String restoreDisk(BrokerAddress broker) {
            return "restore " + broker.id();
        }

        @Override
        public Expectation expected() {
            return new StalledDisk().expected(new Situation(rules, false, round, Optional.empty()));
        }

        @Override
        public Runnable expiryOf(long session) {
            return () -> events.add("expire");
        }

        @Override
        public List<Integer> zooKeepers(Servers which) {
            return switch (which) {
                case LEADER -> List.of(3);
                case FOLLOWER -> List.of(1);
                case ALL -> List.of(1, 2, 3);
            };
        }

        @Override
        public String killZooKeeper(List<Integer> servers) {
            return "kill " + servers;
        }

        @Override
        public Optional<BrokerAddress> killedBefore() {
            return killedBefore;
        }

        @Override
        public Site site() {
            return site;
        }

        @Override
        public Ensemble ensemble() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String startZooKeeper() {
            return "start ZooKeeper";
        }

        @Override
        public void close() {
            events.clear();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "kill, kill 2, start 2; await 2",
        "stop, stop 2, start 2; await 2",
        "hang, pause 2, resume 2; await 2",
        "cut, cut 2, reconnect 2; await 2",
        "cut-zookeeper, cut 2 from ZooKeeper, reconnect 2; await 2",
        "zookeeper, 'kill [3], the leader', start ZooKeeper; await 2",
        "slow-zookeeper, 'kill 2, while syncs take 2000', restore ZooKeeper; start 2; await 2",
        "stall, stall 2, restore 2; await 2",
        "disk, fill 2, stop 2; start 2; await 2",
    })
    void eachFaultIsUndone(String name, String done, String undone) {
        Fault fault = Faults.named(name);
        fault.strike(scene);
        assertThat(scene.events).containsExactly(done);
        scene.events.clear();

        assertThat(fault.undo(scene)).isTrue();
        assertThat(String.join("; ", scene.events)).isEqualTo(undone);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 1, kill 2; damage 2; reboot 2; supervise 2; await 2",
        "2, 0, 2, kill 3; kill 2; damage 3; damage 2; reboot 3; reboot 2; supervise 3; supervise 2; await 3; await 2",
        "2, 500, 1, kill 3; sleep 500; kill 2; damage 2; reboot 3; reboot 2; supervise 3; supervise 2; await 3; await 2",
    })
    void aPowerCutHitsTheVictimLastAndStartsAllBrokersAtOnce(int victims, int staggerMs, int damaged, String events) {
        Fault fault = new PowerCut(victims, staggerMs, damaged);
        fault.strike(scene);

        assertThat(fault.undo(scene)).isTrue();
        assertThat(String.join("; ", scene.events)).isEqualTo(events);
    }

    @ParameterizedTest
    @CsvSource({
        "election, stop 1; start 1; await 1; elect; stop 3; start 3; await 3; elect; stop 2; start 2; await 2; elect",
        "probe, stop 1; start 1; probe 1; stop 3; start 3; probe 3; stop 2; start 2; probe 2; elect",
        "maintenance, enter 1; stop 1; start 1; leave 1; enter 3; stop 3; start 3; leave 3; enter 2; stop 2; start 2; leave 2"
    })
    void allBrokersRestartOneAfterTheOtherTheControllerLast(Means means, String actions) {
        new RollingRestart(means).strike(scene);

        assertThat(scene.events)
                .filteredOn(event -> event.matches("[a-z]+( [0-9])?"))
                .containsExactly(actions.split("; ", -1));
        assertThat(scene.stages).endsWith(Stage.LEADERS_BACK);
    }

    @ParameterizedTest
    @CsvSource({"election, elect", "probe, probe 1", "maintenance, leave 1", "maintenance, enter 3"})
    void aRollingRestartStopsNoFurtherBrokerAfterAFailedStep(Means means, String step) {
        scene.failing = step;
        new RollingRestart(means).strike(scene);

        assertThat(scene.events).contains("start 1").doesNotContain("stop 3", "stop 2");
        assertThat(scene.stages).endsWith(Stage.GAVE_UP);
    }

    @Test
    void zooKeeperLosesItsLeaderThenAFollowerThenAllServers() {
        List<String> events = new ArrayList<>();
        for (scene.round = 1; scene.round <= 4; scene.round++) {
            new LostZooKeeper().strike(scene);
            events.addAll(scene.events);
        }

        assertThat(events)
                .containsExactly("kill [3], the leader", "kill [1]", "kill [1, 2, 3]", "kill [3], the leader");
    }

    @ParameterizedTest
    @CsvSource({
        "kill, 3, kill 2; kill [2]; start ZooKeeper; supervise 2; await 2",
        "kill, 0, kill 2; supervise 2; await 2",
        "cut, 3, cut [2][2]; broker 2 is cut off; ZooKeeper 2 is cut off; reconnect 2; await 2"
    })
    void aHostFailsAndReturnsWithItsServerIfItHasOne(Means means, int servers, String events) {
        LostSite fault = new LostSite(LostSite.Extent.host, means);
        scene.site = fault.around(2, 3, servers);

        fault.strike(scene);

        assertThat(fault.undo(scene)).isTrue();
        assertThat(String.join("; ", scene.events)).isEqualTo(events);
    }

    @Test
    void aDoubleKillHitsTheControllerFirstAndStartsBothBrokersAtOnce() {
        scene.site = new Site(List.of(1, 2), List.of());
        Faults.named("double-kill").strike(scene);

        assertThat(Faults.named("double-kill").undo(scene)).isTrue();
        assertThat(scene.events)
                .containsExactly("kill 2", "kill 1", "supervise 2", "supervise 1", "await 2", "await 1");
    }

    @Test
    void thePredecessorReturnsOnlyAfterTheSecondKill() {
        scene.killedBefore = Optional.of(RecordingScene.broker(3));
        Faults.named("second-kill").strike(scene);

        assertThat(Faults.named("second-kill").undo(scene)).isTrue();
        assertThat(scene.events).containsExactly("kill 2", "supervise 3", "supervise 2", "await 3", "await 2");
    }

    static List<Fault> all() {
        return Faults.all();
    }

    @ParameterizedTest
    @MethodSource("all")
    void eachFaultSaysWhatShouldHappenAndWhy(Fault fault) {
        Situation before = new Situation(REGENT, true, 1, Optional.empty());
        Expectation expected = fault.expected(before);

        assertThat(expected.text()).contains("no partition waits longer than");
        assertThat(expected.rule()).isNotBlank();
        assertThat(Faults.named(fault.name())).isEqualTo(fault);
    }

    @Test
    void theControllerMustStayUnlessTheFullDiskIsItsOwn() {
        FailureRules rules = new FailureRules(Map.of(), 3);
        Expectation ofController = new FullDisk().expected(new Situation(rules, true, 1, Optional.empty()));
        Expectation ofAnother = new FullDisk().expected(new Situation(rules, false, 1, Optional.empty()));

        assertThat(ofController.differences(0, true)).isEmpty();
        assertThat(ofAnother.differences(0, true)).containsExactly("the controller changed");
    }

    @Test
    void aStallEndsByItselfWhereNothingReplacesTheBroker() {
        scene.rules = new FailureRules(Map.of("zookeeper.session.timeout.ms", "18000"), 3);

        new StalledDisk().strike(scene);
        assertThat(scene.events).containsExactly("stall 2", "sleep 20000", "restore 2");

        assertThat(new StalledDisk().undo(scene)).isTrue();
        assertThat(scene.events).endsWith("restore 2", "await 2").containsOnlyOnce("restore 2");
        assertThat(scene.expected().longestWaitMs()).isEqualTo(Expectation.NO_LIMIT);
    }

    @Test
    void aReplicaMovesToABrokerThatHasNone() {
        assertThat(ReplicaMoves.moved(List.of(3, 1, 2), List.of(1, 2, 3, 4))).containsExactly(3, 1, 4);
        assertThatThrownBy(() -> ReplicaMoves.moved(List.of(3, 1, 2), List.of(1, 2, 3)))
                .isInstanceOf(CommandFailure.class);
    }
}
