package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;

/** The controlled shutdown of a broker, by SIGTERM. */
record Stop() implements Fault {
    @Override
    public String name() {
        return "stop";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM, Need.OWN_CLUSTER);
    }

    @Override
    public Effect effect() {
        return Effect.NONE;
    }

    @Override
    public String title(String victim) {
        return "controlled shutdown of " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules()
                .undisturbed(
                        "a broker hands over leadership before it stops, and redirects clients to the new leaders");
        return new Expectation(Controller.electedIf(before.victimIsController()), true, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        scene.mark(Stage.FAULT, scene.victim(), scene.cluster().nodes().stop(scene.victim()));
    }

    @Override
    public boolean undo(Scene scene) {
        return scene.startAgain(scene.victim());
    }
}
