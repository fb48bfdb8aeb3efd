package io.regent.controller;

import io.regent.controller.core.ScenarioFiles;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scenarios of the membership and of the election. */
class NodeScenarioTest {

    static List<Arguments> membership() throws Exception {
        return ScenarioFiles.in("/scenarios/membership");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("membership")
    void eachEventHasItsEffectsOnTheMembership(String name, List<String> lines) {
        new NodeScenario(NodeScenario.Subject.MEMBERSHIP).play(lines);
    }

    static List<Arguments> election() throws Exception {
        return ScenarioFiles.in("/scenarios/election");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("election")
    void eachEventHasItsEffectsOnTheElection(String name, List<String> lines) {
        new NodeScenario(NodeScenario.Subject.ELECTION).play(lines);
    }
}
