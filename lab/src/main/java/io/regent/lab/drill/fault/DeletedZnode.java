package io.regent.lab.drill.fault;

import io.regent.cli.common.CommandFailure;
import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;
import org.apache.zookeeper.KeeperException;

/** Somebody deletes {@code /controller}, as operators do to have a controller elected. */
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
                before.rules().undisturbed("writes need no controller, and all nodes run for it at once");
        return new Expectation(Controller.ELECTED, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        try {
            scene.zooKeeperSession().delete(CONTROLLER, -1);
        } catch (KeeperException e) {
            throw new CommandFailure("cannot delete " + CONTROLLER + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while deleting " + CONTROLLER, e);
        }
        scene.mark(Stage.FAULT, CONTROLLER + " is deleted");
    }

    @Override
    public boolean undo(Scene scene) {
        return true;
    }
}
