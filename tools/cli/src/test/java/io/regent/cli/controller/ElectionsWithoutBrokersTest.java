package io.regent.cli.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.controller.Contender;
import io.regent.admin.controller.ControllerMove;
import io.regent.admin.controller.ControllerStatus;
import io.regent.admin.controller.MovePlan;
import io.regent.admin.controller.RaceStep;
import io.regent.admin.controller.RaceWatch;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.JsonText;
import io.regent.admin.output.Output;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.testing.TestPorts;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.ClusterZnodes;
import io.regent.zk.server.InProcessServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test writes the znodes of each election itself, so it chooses the winners. */
@Tag("thorough")
@Timeout(300)
class ElectionsWithoutBrokersTest {
    private static final int TICK_MS = 3_000;

    @TempDir
    private Path directory;

    private final int port = TestPorts.next();
    private InProcessServer server;
    private OperatedCluster cluster;
    private int epoch;

    @BeforeEach
    void start() throws Exception {
        server = InProcessServer.start(port, directory, TICK_MS, Map.of());
        cluster = OperatedCluster.openForUsers(server.connectString(), ClientSettings.NONE, false);
        cluster.await(
                new ClusterZnodes(cluster.session()).create(List.of(ClusterIdZnode.PATH, ControllerEpochZnode.PATH)));
        elect(1);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        server.close();
    }

    @Test
    void theWatchFollowsARaceAfterZooKeeperHasRestarted() throws Exception {
        RaceWatch watch = RaceWatch.start(cluster);
        assertThat(next(watch).line()).endsWith("node 1 is the controller, with epoch 1");
        server.close();
        assertThat(next(watch).stage()).isEqualTo(RaceStep.Stage.ZOOKEEPER_LOST);
        server = InProcessServer.start(port, directory, TICK_MS, Map.of());
        assertThat(next(watch).line()).contains("ZooKeeper is back; node 1");

        write(Op.delete(ControllerZnode.PATH, -1));
        assertThat(next(watch).line()).endsWith("+0 ms  /controller is gone; node 1 held it");
        assertThat(CommandCluster.runAsTyped("controller --zookeeper " + server.connectString())
                        .exitsWith(1)
                        .out())
                .contains("Controller: none");
        elect(2);
        RaceStep elected = next(watch);
        assertThat(elected.line()).endsWith("node 2 is elected controller, with epoch 2");
        PromisedJson.check("controller, watch", new CommandCluster.Result(0, JsonText.line(elected.document()), ""));
        assertThat(next(watch).stage()).isEqualTo(RaceStep.Stage.KNOWN);
    }

    @Test
    void aMoveToKafkasBrokerRepeatsTheElectionUntilItWins() {
        CompletableFuture<ControllerMove.Result> move = moveToKafkasBroker(3);
        List.of(2, 1, 3).forEach(this::elect);
        assertThat(move.join().controller().id()).isEqualTo(3);
    }

    @Test
    void aMoveGivesUpAfterTenLostElections() {
        CompletableFuture<ControllerMove.Result> move = moveToKafkasBroker(3);
        Collections.nCopies(10, 2).forEach(this::elect);
        assertThatThrownBy(move::join)
                .hasMessageContaining("other nodes won all 10 elections; node 2 is the controller");
    }

    private CompletableFuture<ControllerMove.Result> moveToKafkasBroker(int id) {
        MovePlan plan = new MovePlan(
                ControllerStatus.read(cluster).holder().orElseThrow(),
                List.of(new Contender(
                        id, Contender.Kind.KAFKA_BROKER, false, Contender.State.STANDBY, Optional.empty())));
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return Background.start(
                new ControllerMove(cluster, plan, Duration.ofMinutes(4), new Output(nowhere, nowhere, false))::run);
    }

    private void elect(int id) {
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> !cluster.await(new ClusterZnodes(cluster.session()).exists(ControllerZnode.PATH)));
        epoch++;
        write(
                ZnodeAcls.create(ControllerZnode.PATH, ControllerZnode.encode(id, 0), CreateMode.PERSISTENT),
                Op.setData(ControllerEpochZnode.PATH, ControllerEpochZnode.encode(epoch), -1));
    }

    private void write(Op... ops) {
        cluster.await(RetriedCall.call(cluster.session(), handle -> handle.multi(List.of(ops))));
    }

    private static RaceStep next(RaceWatch watch) throws InterruptedException {
        return watch.next(CommandCluster.TIMEOUT).orElseThrow();
    }
}
