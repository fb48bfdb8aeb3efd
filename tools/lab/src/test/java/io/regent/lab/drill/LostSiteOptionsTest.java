package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.Means;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.drill.fault.Victim;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.Site;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class LostSiteOptionsTest {
    private static ClusterShape shape(String arguments) {
        DrillOptions options = CommandLine.populateCommand(new DrillOptions(), arguments.split(" ", -1));
        return options.shape(options.plan(null, Optional.empty()), false, Map.of());
    }

    @Test
    void aZoneGetsThreeRacksAndTheChosenTimes() {
        assertThat(shape("--fault zone --by cut --zookeeper-times usual"))
                .isEqualTo(new ClusterShape(
                        6,
                        3,
                        1,
                        true,
                        false,
                        false,
                        false,
                        false,
                        Map.of(),
                        false,
                        ClusterShape.Layout.RACKS,
                        EnsembleTimes.USUAL));
    }

    @Test
    void theMeansOfAWholeFileApplyOnlyToTheFaultsThatHaveThem() {
        List<DrillStep> steps = DrillFile.parse(List.of("host", "restart", "restart --by Probe"), "mixed.drill")
                .steps(CommandLine.populateCommand(new FaultOptions(), "--by=cut"));

        assertThat(steps)
                .extracting(DrillStep::fault)
                .containsExactly(
                        new LostSite(LostSite.Extent.host, Means.cut),
                        new RollingRestart(Means.election),
                        new RollingRestart(Means.probe));
    }

    @Test
    void aLineOfADrillFileNamesTheMeansAndTheRoles() {
        DrillStep step = DrillFile.parse(List.of("Host --by CUT --victim ZooKeeper-Leader"), "hosts.drill")
                .steps(new FaultOptions())
                .getFirst();

        assertThat(step.fault()).isEqualTo(new LostSite(LostSite.Extent.host, Means.cut));
        assertThat(step.victim()).isEqualTo(new Victim.Roles(false, true));
    }

    @ParameterizedTest
    @CsvSource({
        "--by cut, --by cut requires --fault host or zone",
        "--fault restart --by kill, --by kill requires --fault host or zone",
        "--fault host --by probe, --by probe requires --fault restart",
        "--fault hang --victim neither, --victim neither requires --fault host or zone",
        "--fault host --zookeepers 2, without a quorum",
        "--fault zone --zookeepers 4, without a quorum",
        "--fault host --zookeepers 5, use --brokers 5",
        "--zookeeper-times usual, needs an ensemble"
    })
    void optionsThatCannotWorkAreRefused(String arguments, String reason) {
        assertThatThrownBy(() -> shape(arguments))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(reason);
    }

    /** ZooKeeper 2 leads; an empty rack means that the controller has to move first. */
    @ParameterizedTest
    @CsvSource({
        "controller, 4, 1",
        "controller, 5,",
        "zookeeper-leader, 4, 2",
        "zookeeper-leader, 8,",
        "neither, 4, 3",
        "neither, 2, 1",
        "both, 8, 2",
        "both, 9,"
    })
    void theVictimHasExactlyTheNamedRoles(String victim, int controller, Integer rack) {
        List<Site> racks =
                Stream.of(1, 2, 3).map(first -> Site.rack(first, 9, 3)).toList();

        assertThat(SiteSetup.choose(racks, (Victim.Roles) Victim.parse(victim).siteIn(1), controller, 2))
                .isEqualTo(Optional.ofNullable(rack)
                        .map(first -> new Site(List.of(first, first + 3, first + 6), List.of(first))));
    }
}
