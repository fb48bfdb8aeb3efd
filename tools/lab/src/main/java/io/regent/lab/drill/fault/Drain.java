package io.regent.lab.drill.fault;

import io.regent.admin.common.Units;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/** A broker is drained at a limited rate, and the controller is killed twice meanwhile. */
record Drain() implements Fault {

    @Override
    public String name() {
        return "drain";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.OWN_CLUSTER, Need.ZOOKEEPER, Need.SPARE_BROKER, Need.PLANS);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "drain a broker at " + Units.rate(DrainRun.BYTES_PER_SECOND) + " and kill the controller twice, first "
                + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules().afterDeath(true);
        return new Expectation(
                Expectation.Controller.ELECTED,
                false,
                limit.waitMs(),
                limit.rule()
                        + ". The plan ends by itself at the given rate, and leaves no replica on the broker and no throttle,"
                        + " because each controller continues it from ZooKeeper");
    }

    @Override
    public void strike(Scene scene) {
        try (Admin admin = scene.cluster().clients().admin(Map.of("client.id", "regent-drill"))) {
            new DrainRun(scene, admin).run();
        }
    }

    @Override
    public boolean undo(Scene scene) {
        return true;
    }
}
