package io.regent.controller.zk.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.status.Sightings;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkSession;
import java.util.Map;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class IncidentRecorderTest {
    /** A recorder that has an election to store. */
    private static IncidentRecorder elected(ZkSession session) {
        return elected(session, new Sightings());
    }

    private static IncidentRecorder elected(ZkSession session, Sightings sightings) {
        IncidentRecorder recorder = new IncidentRecorder(
                new NodeSettings(
                        1, Candidacy.ORDINARY, false, Map.of(), TestSettings.DEFAULTS, false, 300_000, false, false),
                sightings,
                session);
        recorder.start();
        sightings.elected(5, System.nanoTime() / 1_000_000);
        return recorder;
    }

    @Test
    void aNodeThatStopsSoonAfterAReconnectionStillStoresItsSteps() throws Exception {
        try (ZkFixture zk = ZkFixture.withOwnServer()) {
            ZkSession session = zk.session("node");
            StoredIncidents stored = new StoredIncidents(session);
            zk.create("/regent", null);
            IncidentRecorder recorder = elected(session);
            stored.read().get();
            zk.restart();
            // This read follows the recorder's probe on the new connection.
            stored.read().get();
            recorder.close();

            await().until(() -> stored.read().get().incidents().size() == 1);
        }
    }

    @Test
    void aNodeStopsAndLeavesTheRecordAloneIfItIsUnparsableOrDeniedOrZooKeeperIsAway() throws Exception {
        try (ZkFixture zk = ZkFixture.withOwnServer()) {
            ZkSession session = zk.session("node");
            zk.create("/regent", null);
            zk.create(IncidentsZnode.PATH, "?");
            elected(session).close();
            assertThat(zk.read(IncidentsZnode.PATH)).isEqualTo("?");

            zk.admin.setData(IncidentsZnode.PATH, IncidentsZnode.encode(IncidentLog.EMPTY), -1);
            zk.admin.setACL(IncidentsZnode.PATH, Ids.READ_ACL_UNSAFE, -1);
            elected(session).close();
            assertThat(new StoredIncidents(session).read().get()).isEqualTo(IncidentLog.EMPTY);

            zk.stopServer();
            elected(session).close();
        }
    }

    @Test
    void aSightingWakesTheRecorderAndIsStoredOnceItIsDue() throws Exception {
        try (ZkFixture zk = ZkFixture.withOwnServer()) {
            ZkSession session = zk.session("node");
            StoredIncidents stored = new StoredIncidents(session);
            zk.create("/regent", null);
            Sightings sightings = new Sightings();
            IncidentRecorder recorder = elected(session, sightings);
            try (recorder) {
                sightings.termEnded(System.nanoTime() / 1_000_000);

                await().until(() -> stored.read().get().incidents().size() == 1);
            }
        }
    }
}
