package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import java.util.Set;

/** A broker's process is frozen, as in a long pause of its JVM or its host: SIGSTOP, and later SIGCONT. */
record Hang() implements Fault {
    @Override
    public String name() {
        return "hang";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM, Need.OWN_CLUSTER);
    }

    @Override
    public Effect effect() {
        return Effect.SILENCE;
    }

    @Override
    public String title(String victim) {
        return "SIGSTOP to " + victim;
    }

    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = before.rules().afterSilence(before.victimIsController());
        return new Expectation(Controller.electedIf(before.victimIsController()), true, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        scene.mark(Stage.FAULT, scene.victim(), scene.cluster().nodes().pause(scene.victim()));
    }

    @Override
    public boolean undo(Scene scene) {
        scene.mark(Stage.UNDONE, scene.victim(), scene.cluster().nodes().resume(scene.victim()));
        return scene.awaitInSync(scene.victim());
    }
}
