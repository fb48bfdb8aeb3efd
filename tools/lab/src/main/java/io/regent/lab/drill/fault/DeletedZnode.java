package io.regent.lab.drill.fault;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;
import org.apache.curator.framework.api.DeleteBuilder;

/** Deletes {@code /controller}, as operators do to force a controller election. */
record DeletedZnode() implements Fault {
    static final String CONTROLLER = "/controller";

    @Override
    public String name() {
        return "znode";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.ZOOKEEPER);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "delete " + CONTROLLER + " of " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit =
                before.rules().undisturbed("writes do not need a controller, and the election starts immediately");
        return new Expectation(Controller.ELECTED, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        // Before the clock starts: the first call loads Curator's classes.
        DeleteBuilder delete = scene.zooKeeperSession().delete();
        scene.begin();
        ZooKeeperView.call("delete " + CONTROLLER, () -> delete.forPath(CONTROLLER));
        scene.mark(Stage.FAULT, CONTROLLER + " is deleted");
    }

    @Override
    public boolean undo(Scene scene) {
        return true;
    }
}
