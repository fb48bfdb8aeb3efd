package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.system.OwnNodes.Servers;
import java.util.List;
import java.util.Set;

/** Servers of the ZooKeeper ensemble are killed: in turn its leader, a follower, and all of them. */
record LostZooKeeper() implements Fault {
    private static final Servers[] TURNS = {Servers.LEADER, Servers.FOLLOWER, Servers.ALL};

    /** Long enough that all clients of ZooKeeper notice, and shorter than any session. */
    private static final long LASTS_MS = 3_000;

    private static Servers in(int round) {
        return TURNS[(round - 1) % TURNS.length];
    }

    @Override
    public int rounds() {
        return TURNS.length;
    }

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.OWN_CLUSTER, Need.ZOOKEEPER, Need.ENSEMBLE);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "kill -9 ZooKeeper servers while watching " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        String rule = in(before.round()) == Servers.ALL
                ? "leaders keep serving without ZooKeeper, and sessions survive a short outage"
                : "two of three servers are a quorum, and sessions move to them";
        FailureRules.Limit limit = before.rules().undisturbed(rule);
        return new Expectation(Controller.STAYS, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        Servers which = in(scene.round());
        List<Integer> servers = scene.cluster().nodes().zooKeepers(which);
        scene.begin();
        scene.mark(
                Stage.FAULT,
                scene.cluster().nodes().killZooKeeper(servers) + (which == Servers.LEADER ? ", the leader" : ""));
    }

    @Override
    public long lastsMs() {
        return LASTS_MS;
    }

    @Override
    public boolean undo(Scene scene) {
        scene.mark(Stage.RESTARTED, scene.cluster().nodes().startZooKeeper());
        return scene.awaitInSync(scene.victim());
    }
}
