package io.regent.lab.drill.fault;

import java.util.Set;

/** A broker is killed while replicas move to other brokers. */
record KillDuringMoves() implements Fault {
    private static final Kill KILL = new Kill();

    @Override
    public String name() {
        return "reassign";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM, Need.OWN_CLUSTER, Need.SPARE_BROKER);
    }

    @Override
    public Effect effect() {
        return KILL.effect();
    }

    @Override
    public String title(String victim) {
        return "move a replica of each partition, and " + KILL.title(victim);
    }

    @Override
    public Expectation expected(Situation before) {
        return KILL.expected(before);
    }

    @Override
    public void strike(Scene scene) {
        ReplicaMoves moves = new ReplicaMoves(scene.cluster().clients(), scene.topic());
        moves.begin();
        scene.begin();
        KILL.strike(scene);
    }

    @Override
    public boolean undo(Scene scene) {
        ReplicaMoves moves = new ReplicaMoves(scene.cluster().clients(), scene.topic());
        scene.mark(Stage.UNDONE, moves.inProgress() + " partitions are still being reassigned");
        moves.unthrottle();
        boolean inSync = KILL.undo(scene);
        boolean moved = scene.await(() -> moves.inProgress() == 0);
        scene.mark(
                moved ? Stage.MOVED : Stage.GAVE_UP,
                moved ? "all reassignments are complete" : "reassignments are still in progress");
        return inSync && moved;
    }
}
