package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.Victim;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class DrillTimesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--pause=90 --expect=1500 --timeout=120 --stagger=2000",
                "--pause=1m30s --expect=1.5s --timeout=2m --stagger=2s"
            })
    void aTimeTakesAUnitAndABareNumberHasTheUnitOfItsOption(String times) {
        DrillOptions options =
                CommandLine.populateCommand(new DrillOptions(), (times + " --fault=power").split(" ", -1));

        DrillPlan plan = options.plan(1, Optional.empty());

        DrillStep step = new DrillStep(
                new PowerCut(1, 2_000, 1), new Victim.Controller(), 1, 90_000, OptionalLong.of(1_500), false);
        assertThat(plan).usingRecursiveComparison().isEqualTo(new DrillPlan(List.of(step), 120_000));
    }
}
