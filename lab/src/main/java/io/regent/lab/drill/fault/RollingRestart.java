package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** All brokers are shut down in order and started again, one after the other, the controller last: as for an upgrade. */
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
        return "restart all brokers in turn, last " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules()
                .undisturbed("each broker hands over its leaders before it stops, and tells clients of the new ones");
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
