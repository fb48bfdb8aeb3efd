package io.regent.lab.drill.fault;

import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Machines lose power and restart immediately: brokers are killed, lose unflushed tails of their logs, and start again
 * as after a reboot.
 *
 * @param victims how many brokers fail: others by descending id, and last the round's victim
 * @param staggerMs the time between two of their deaths
 * @param damaged how many of them lose their tails, counted from the last; the others' machines had written everything
 */
public record PowerCut(int victims, int staggerMs, int damaged) implements Fault {
    @Override
    public String name() {
        return "power";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.VICTIM, Need.OWN_CLUSTER, Need.SLOW_DISKS);
    }

    @Override
    public Effect effect() {
        return Effect.DEATH;
    }

    @Override
    public String title(String victim) {
        if (victims == 1) {
            return "cut the power to " + victim;
        }
        return "cut the power to " + victims + " brokers"
                + (staggerMs == 0 ? " at once, including " : ", " + staggerMs + " ms apart, ending with ") + victim;
    }

    /** A broker that restarts immediately may be the controller or a leader again. */
    @Override
    public Expectation expected(Situation before) {
        FailureRules.Limit limit = victims == 1 && before.rules().brokers() > 1
                ? before.rules().afterRestart(before.victimIsController())
                : new FailureRules.Limit(Expectation.NO_LIMIT, "brokers restart and recover their logs");
        return new Expectation(Controller.EITHER, false, limit.waitMs(), limit.rule());
    }

    @Override
    public void strike(Scene scene) {
        List<BrokerAddress> failing = failing(scene);
        for (BrokerAddress broker : failing) {
            scene.mark(Stage.KILLED, broker, scene.cluster().kill(broker));
            if (staggerMs > 0 && !broker.equals(scene.victim())) {
                scene.sleep(staggerMs);
            }
        }
        scene.damageLogs(failing, () -> {
            for (BrokerAddress broker : failing.subList(victims - damaged, victims)) {
                scene.mark(Stage.TAILS_LOST, broker, scene.cluster().nodes().cutUnflushedTails(broker));
            }
        });
        failing.forEach(scene.cluster().nodes()::imitateReboot);
        failing.forEach(scene::startSupervised);
    }

    @Override
    public boolean undo(Scene scene) {
        return failing(scene).stream().allMatch(scene::awaitInSync);
    }

    private List<BrokerAddress> failing(Scene scene) {
        Stream<BrokerAddress> others = scene.brokers().reversed().stream()
                .filter(broker -> !broker.equals(scene.victim()))
                .limit(victims - 1L);
        return Stream.concat(others, Stream.of(scene.victim())).toList();
    }
}
