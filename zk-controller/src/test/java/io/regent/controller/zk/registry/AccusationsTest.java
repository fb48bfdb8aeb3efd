package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.membership.Accusation;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class AccusationsTest {
    private static final int DEAD = 2;
    private static final int ALIVE = 3;
    private static final int DENIED = 4;
    private static final int DOWNGRADED = 5;
    private static final int WITHOUT_PROMISE = 6;
    private static final byte[] NO_DATA = new byte[0];

    @AutoClose
    private ZkFixture zk;

    @Test
    void onlyANodeThatCouldObjectAndDoesNotIsUnopposed() throws Exception {
        zk = new ZkFixture().withRoots();
        ZooKeeperSession session = zk.session("nodes");
        var handle = await().until(session::handle, found -> found.isPresent()).orElseThrow();
        Calls.createMissing(handle, List.of(SilenceZnodes.PARENT)).get();
        for (int id : List.of(ALIVE, DENIED, DOWNGRADED)) {
            handle.create(SilenceZnodes.alivePath(id), NO_DATA, CreateMode.EPHEMERAL)
                    .get();
        }
        zk.admin.setACL(SilenceZnodes.alivePath(DENIED), Ids.READ_ACL_UNSAFE, -1);
        for (String ofOtherProcess : List.of(SilenceZnodes.alivePath(DEAD), BrokerZnode.path(DOWNGRADED))) {
            zk.admin.create(ofOtherProcess, NO_DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        Set<Integer> unopposed = ConcurrentHashMap.newKeySet();

        session.thread().execute(() -> {
            new Accusations(session, ALIVE).watch(handle);
            // The dead node has restarted, and must not object for its earlier process.
            new Accusations(session, DEAD).watch(handle);
            // One session keeps its order, so the last accusation ends last.
            for (int id : List.of(ALIVE, DENIED, DOWNGRADED, WITHOUT_PROMISE, DEAD)) {
                var dead = new PeerWatch.Dead(id, 1, PeerWatch.Sign.CLOSED_CONNECTIONS, "");
                new Accusations(session, 1).accuse(new Accusation(List.of(dead)), () -> unopposed.add(id));
            }
        });

        await().until(() -> unopposed.contains(DEAD));
        assertThat(unopposed).containsOnly(DEAD);
        assertThat(zk.stat(SilenceZnodes.alivePath(ALIVE)).getVersion()).isEqualTo(2);
    }
}
