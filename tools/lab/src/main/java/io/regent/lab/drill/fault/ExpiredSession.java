package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper expires the controller's session, although its process and its connections are healthy. */
record ExpiredSession() implements Fault {
    @Override
    public String name() {
        return "session";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.OWN_CLUSTER, Need.ZOOKEEPER);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "expire the ZooKeeper session of " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit =
                before.rules().afterReport("a node that lost its session registers again immediately");
        return new Expectation(Controller.ELECTED, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        long session = sessionOfController(scene);
        Runnable expiry = scene.cluster().nodes().expiryOf(session);
        scene.begin();
        expiry.run();
        scene.mark(Stage.FAULT, "session 0x" + Long.toHexString(session) + " expired");
    }

    private static long sessionOfController(Scene scene) {
        Stat stat = ZooKeeperView.call(
                "read " + DeletedZnode.CONTROLLER,
                () -> scene.zooKeeperSession().checkExists().forPath(DeletedZnode.CONTROLLER));
        if (stat == null) {
            throw new CommandFailure("there is no active controller");
        }
        return stat.getEphemeralOwner();
    }

    @Override
    public boolean undo(Scene scene) {
        return scene.awaitInSync(scene.victim());
    }
}
