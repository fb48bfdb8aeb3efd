package io.regent.controller.core;

import java.io.IOException;
import java.net.URISyntaxException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the core's scenarios in {@code src/test/resources/scenarios}. */
class ScenarioTest {

    static List<Arguments> scenarios() throws IOException, URISyntaxException {
        return ScenarioFiles.in("/scenarios");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void eachEventHasItsExpectedResults(String name, List<String> lines) {
        new Scenario().play(lines);
    }
}
