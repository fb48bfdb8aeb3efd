package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;

/** A broker's process dies without warning: {@code kill -9}. */
record Kill() implements Fault {
    @Override
    public String name() {
        return "kill";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM);
    }

    @Override
    public Effect effect() {
        return Effect.DEATH;
    }

    @Override
    public String title(String victim) {
        return "kill -9 " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules().afterDeath(before.victimIsController());
        return new Expectation(Controller.electedIf(before.victimIsController()), true, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        scene.mark(Stage.KILLED, scene.victim(), scene.cluster().kill(scene.victim()));
    }

    @Override
    public boolean undo(Scene scene) {
        return scene.startAgain(scene.victim());
    }
}
