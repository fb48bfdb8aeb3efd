package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;

/**
 * The network drops all packets between a broker and the rest, or between it and ZooKeeper only.
 *
 * @param fromZooKeeperOnly whether brokers and clients still reach it
 */
record Cut(boolean fromZooKeeperOnly) implements Fault {
    @Override
    public String name() {
        return fromZooKeeperOnly ? "cut-zookeeper" : "cut";
    }

    @Override
    public Set<Need> needs() {
        return fromZooKeeperOnly
                ? Set.of(Need.VICTIM, Need.OWN_CLUSTER, Need.LINKS, Need.ZOOKEEPER)
                : Set.of(Need.VICTIM, Need.OWN_CLUSTER, Need.LINKS);
    }

    @Override
    public Effect effect() {
        return Effect.SILENCE;
    }

    @Override
    public String title(String victim) {
        return (fromZooKeeperOnly ? "drop all packets between ZooKeeper and " : "drop all packets to and from ")
                + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        boolean controller = before.victimIsController();
        FailureRules.Limit limit = fromZooKeeperOnly
                ? before.rules().afterSession(controller)
                : before.rules().afterSilence(controller);
        return new Expectation(Controller.electedIf(controller), true, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        scene.mark(Stage.FAULT, scene.victim(), scene.cluster().nodes().cutOff(scene.victim(), fromZooKeeperOnly));
    }

    @Override
    public boolean undo(Scene scene) {
        scene.mark(Stage.UNDONE, scene.victim(), scene.cluster().nodes().reconnect(scene.victim()));
        return scene.awaitInSync(scene.victim());
    }
}
