package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Restarts all brokers gracefully, one at a time and the controller last, as in an upgrade. */
record RollingRestart() implements Fault {
    @Override
    public String name() {
        return "restart";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.OWN_CLUSTER);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "restart all brokers in turn, ending with " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules()
                .undisturbed(
                        "each broker hands over leadership before it stops, and redirects clients to the new leaders");
        return new Expectation(Controller.ELECTED, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        List<BrokerAddress> order = new ArrayList<>(scene.brokers());
        order.remove(scene.victim());
        order.add(scene.victim());
        for (BrokerAddress broker : order) {
            scene.mark(Stage.STOPPED, broker, scene.cluster().nodes().stop(broker));
            if (!scene.startAgain(broker)) {
                return;
            }
            if (!broker.equals(scene.victim())) {
                scene.pause();
            }
        }
    }

    @Override
    public boolean undo(Scene scene) {
        return true;
    }
}
