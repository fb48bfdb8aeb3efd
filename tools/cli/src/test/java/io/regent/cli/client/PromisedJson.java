package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.testing.Tables;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The table of the commands' exit codes and JSON. {@link PromisedJsonTest} checks most commands. Those that need a
 * special cluster are checked by the test that has one.
 */
public final class PromisedJson {
    private PromisedJson() {}

    /** Compares a result with the lines of the table that begin with this name. */
    public static void check(String name, Result result) throws IOException {
        Tables.of(PromisedJson.class, "command-json.txt")
                .section(name)
                .toleratingUnsettledJson()
                // A plan that has just ended may still report its limit.
                .tolerating(line -> line.contains("/limitInForceBytesPerSecond "))
                .check(linesOf(result));
    }

    /** Returns a line for the exit code, and one for each value in the JSON. A key that is a date becomes DATE. */
    public static List<String> linesOf(Result result) throws IOException {
        assertThat(result.out()).as(result.err()).isNotBlank();
        return Stream.concat(
                        Stream.of("exits with " + result.exitCode()),
                        Tables.fieldsOf("", new ObjectMapper().treeToValue(result.json(), Object.class)))
                .map(line -> line.replaceAll("/\\d{4}-\\d\\d-\\d\\d", "/DATE"))
                .toList();
    }
}
