package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.PeerProcess;

/**
 * Runs commands in this JVM, and returns what they print.
 *
 * @param options are appended to each command
 */
record TypedCommands(String options) {
    String succeed(String words) {
        return run(0, words);
    }

    String fail(String words) {
        return run(1, words);
    }

    private String run(int exitCode, String words) {
        PeerProcess.Result result = Commands.run((words + " " + options).split(" "));
        String text = result.output();
        System.out.println("$ regent " + words + "\n" + text);
        assertThat(result.exitCode()).as("%s: %s", words, text).isEqualTo(exitCode);
        assertThat(text).doesNotContain("internal error", "not confirmed");
        return text;
    }
}
