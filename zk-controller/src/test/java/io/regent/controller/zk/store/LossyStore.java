package io.regent.controller.zk.store;

import io.regent.controller.port.StoreEvent;
import io.regent.zk.client.LossyProxy;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base of tests of one node's store, over a connection that the test can break. */
public abstract class LossyStore {

    public final StoreProbe probe = new StoreProbe();
    public ZkFixture zk;
    public LossyProxy proxy;
    public ZooKeeperSession session;
    public ZkStore store;

    @BeforeEach
    void join() throws Exception {
        zk = new ZkFixture().withRoots();
        proxy = zk.proxy();
        prepare();
        session = zk.session("lossy", proxy);
        store = zk.own(new ZkStore(session, 1, () -> false));
        store.start(probe);
        probe.awaitEvent(StoreEvent.SessionStarted.class);
    }

    /** Creates znodes before the node starts. */
    protected void prepare() throws Exception {}

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }
}
