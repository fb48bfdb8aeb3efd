package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;

/** A broker is killed while each disk sync of all ZooKeeper servers is slow, as on busy shared storage. */
record SlowZooKeeper() implements Fault {
    private static final long SYNC_MS = 2_000;

    /** The servers learn of the delay within this time. */
    private static final long TAKES_EFFECT_MS = 200;

    @Override
    public String name() {
        return "slow-zookeeper";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM, Need.OWN_CLUSTER, Need.ZOOKEEPER, Need.ENSEMBLE, Need.SLOW_DISKS);
    }

    @Override
    public Effect effect() {
        return Effect.DEATH;
    }

    @Override
    public String title(String victim) {
        return "slow down ZooKeeper's disks, and kill -9 " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules().afterDeathWithSlowZooKeeper(SYNC_MS);
        return new Expectation(Controller.electedIf(before.victimIsController()), true, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        String slow = scene.cluster().nodes().slowDownZooKeeper(SYNC_MS);
        scene.sleep(TAKES_EFFECT_MS);
        scene.begin();
        scene.mark(Stage.KILLED, scene.victim(), scene.cluster().kill(scene.victim()) + ", while " + slow);
    }

    @Override
    public boolean undo(Scene scene) {
        scene.mark(Stage.UNDONE, scene.cluster().nodes().restoreZooKeeperDisks());
        return scene.startAgain(scene.victim());
    }
}
