package io.regent.lab.drill.fault;

import io.regent.cli.common.CommandFailure;
import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper ends the controller's session, though its process and its connections are well. */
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
        return "end the ZooKeeper session of " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules().afterReport("a node that lost its session registers again at once");
        return new Expectation(Controller.ELECTED, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        long session = sessionOfController(scene);
        Runnable expiry = scene.cluster().nodes().expiryOf(session);
        scene.begin();
        expiry.run();
        scene.mark(Stage.FAULT, "session 0x" + Long.toHexString(session) + " ends");
    }

    private static long sessionOfController(Scene scene) {
        try {
            Stat stat = scene.zooKeeperSession().exists(DeletedZnode.CONTROLLER, false);
            if (stat == null) {
                throw new CommandFailure("there is no active controller");
            }
            return stat.getEphemeralOwner();
        } catch (KeeperException e) {
            throw new CommandFailure("cannot read " + DeletedZnode.CONTROLLER + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while reading " + DeletedZnode.CONTROLLER, e);
        }
    }

    @Override
    public boolean undo(Scene scene) {
        return scene.awaitInSync(scene.victim());
    }
}
