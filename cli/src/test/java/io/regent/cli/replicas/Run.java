package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.ObjectArrays;
import io.regent.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;

/** What one {@code regent replicas} command has printed, in the test's JVM. */
record Run(int exitCode, String out, String err) {
    static Run replicas(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.run(ObjectArrays.concat("replicas", words), new PrintWriter(out), new PrintWriter(err));
        assertThat(err.toString()).doesNotContain("internal error");
        return new Run(exitCode, out.toString(), err.toString());
    }

    /** Fails unless standard output is exactly one document. */
    JsonNode json() throws IOException {
        return new ObjectMapper()
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readTree(out);
    }
}
