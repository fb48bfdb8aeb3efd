package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.common.UnitOptions;
import io.regent.lab.drill.fault.Means;
import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.drill.fault.Victim;
import io.regent.testing.Tables;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** A drill file that was written for a released commit is accepted, and means the same. No drill is run. */
class PromisedDrillFilesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "any-death",
                "upgrade",
                "zookeeper",
                "every-fault",
                "own-cluster",
                "other-cluster",
                "power-and-units",
                "hosts-and-groups",
                "past",
                "restarts",
                "acks"
            })
    void aFileHasTheSameOptionsAndSteps(String name) throws URISyntaxException {
        Tables.Table table = Tables.of(getClass(), "drill-plans.txt").section(name);
        List<String> plan = planOf(
                Path.of(getClass().getResource("promised/" + name + ".drill").toURI()));

        table.check(plan);
        assertThat(plan).as("the order of the steps").containsExactlyElementsOf(table.lines());
    }

    static List<String> planOf(Path path) {
        DrillFile file = DrillFile.read(path);
        DrillCommand.checkWords(file);
        CommandLine command = new CommandLine(new DrillCommand());
        List<String> lines = new ArrayList<>();
        for (OptionSpec option :
                command.parseArgs(file.options().toArray(String[]::new)).matchedOptionsSet()) {
            Object value = option.getValue();
            if (value instanceof Duration time) {
                value = option.converters()[0] instanceof UnitOptions.SecondsConverter
                        ? time.toSeconds()
                        : time.toMillis();
            }
            lines.add(option.longestName() + " " + value);
        }
        DrillPlan plan = ((DrillOptions) command.getMixins().get("options")).plan(null, Optional.of(file));
        lines.add("timeout " + plan.timeoutMs() + " ms");
        plan.steps().forEach(step -> lines.add(describe(step)));
        return lines;
    }

    private static String describe(DrillStep step) {
        String victim = Stream.of(
                        "controller",
                        "leader",
                        "follower",
                        "each",
                        "2",
                        "coordinator",
                        "zookeeper-leader",
                        "both",
                        "neither")
                .filter(word -> Victim.parse(word).equals(step.victim()))
                .findFirst()
                .orElseThrow();
        String expected =
                step.expectedMs().isPresent() ? ", expect " + step.expectedMs().getAsLong() + " ms" : "";
        String power = step.fault() instanceof PowerCut cut
                ? ", victims " + cut.victims() + ", stagger " + cut.staggerMs() + " ms, damaged " + cut.damaged()
                : "";
        // The lines of releases that had no choice stand for the default.
        String means = step.fault() instanceof RollingRestart restart && restart.means() != Means.election
                ? ", by " + restart.means()
                : "";
        return step.fault().name() + ", victim " + victim + ", rounds " + step.rounds() + ", pause " + step.pauseMs()
                + " ms" + expected + power + means;
    }
}
