package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.cli.common.CommandFailure;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.Victim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillFileTest {
    private final FaultOptions common = new FaultOptions();

    private static DrillFile parse(String text) {
        return DrillFile.parse(text.lines().toList(), "friday.drill");
    }

    @Test
    void aFileHasOptionsAndFaultsInOrder() {
        DrillFile file = parse("""
                # Every Friday
                --brokers 4 --override 'log.dirs=/a b'

                kill --victim leader
                  stop
                """);
        assertThat(file.options()).containsExactly("--brokers", "4", "--override", "log.dirs=/a b");
        assertThat(file.faults()).containsExactly(List.of("kill", "--victim", "leader"), List.of("stop"));
    }

    @Test
    void aLineSaysAllOfOneFault() {
        Step step = PlannedFault.parse(
                List.of("hang", "--victim", "leader", "--kills", "3", "--pause", "1", "--expect", "2500"), common);
        assertThat(step)
                .isEqualTo(
                        new Step(Faults.named("hang"), new Victim.Leader(), 3, 1_000, OptionalLong.of(2_500), false));
    }

    @Test
    void aPowerCutHasOptionsOfItsOwn() {
        assertThat(PlannedFault.parse(List.of("power", "--victims=3", "--stagger=500", "--damaged=1"), common)
                        .fault())
                .isEqualTo(new PowerCut(3, 500, 1));
        assertThat(PlannedFault.parse(List.of("power", "--victims=2"), common).fault())
                .isEqualTo(new PowerCut(2, 0, 2));
        assertThatThrownBy(() -> PlannedFault.parse(List.of("power", "--damaged=2"), common))
                .hasMessageContaining("--damaged");
        assertThatThrownBy(() -> PlannedFault.parse(List.of("kill", "--victims=2"), common))
                .hasMessageContaining("require --fault power");
    }

    @Test
    void aWrongLineIsNamed() {
        assertThatThrownBy(() -> PlannedFault.parse(List.of("explode"), common))
                .isInstanceOf(CommandFailure.class)
                .hasMessageStartingWith("in the line \"explode\": --fault must be one of kill, stop,");
        assertThatThrownBy(() -> PlannedFault.parse(List.of("znode", "--victim", "2"), common))
                .hasMessageContaining("--fault znode chooses its own victim");
        assertThatThrownBy(() -> PlannedFault.parse(List.of("kill", "--brokers", "4"), common))
                .hasMessageContaining("--brokers");
    }

    @Test
    void aWrongOptionIsNamedWithItsFile() {
        Path name = Path.of("friday.drill");
        assertThatThrownBy(() -> DrillCommand.checkOptions(parse("--partitons 3\nkill"), name))
                .hasMessageStartingWith("in friday.drill: Unknown options: '--partitons'");
        assertThatThrownBy(() -> DrillCommand.checkOptions(parse("--kills 3\nkill"), name))
                .hasMessageStartingWith("--kills belongs to one fault");
        assertThatThrownBy(() -> DrillCommand.checkOptions(parse("--plan monday.drill\nkill"), name))
                .hasMessageStartingWith("--plan cannot be used inside a drill file");
    }

    @Test
    void aFileThatCannotBeReadIsNamed(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("friday.drill");
        assertThatThrownBy(() -> DrillFile.read(file)).hasMessage("no such file: " + file);
        Files.write(file, new byte[] {'k', (byte) 0xff});
        assertThatThrownBy(() -> DrillFile.read(file)).hasMessage(file + " is not UTF-8 text");
    }

    @Test
    void theDocumentedDrillsCanBeRead() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("..", "docs", "drills"))) {
            assertThat(files.toList()).hasSize(3).allSatisfy(name -> {
                DrillFile file = DrillFile.read(name);
                DrillCommand.checkOptions(file, name);
                assertThat(file.faults()).allSatisfy(fault -> PlannedFault.parse(fault, common));
            });
        }
    }

    @Test
    void aFileWithoutAFaultIsRefused() {
        assertThatThrownBy(() -> parse("--brokers 4")).hasMessageStartingWith("friday.drill has no fault");
    }
}
