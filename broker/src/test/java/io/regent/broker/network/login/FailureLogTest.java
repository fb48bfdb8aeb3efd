package io.regent.broker.network.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.IntStream;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Test;

class FailureLogTest {
    @Test
    void failuresBeyondTheRateAreCountedInTheNextLine() {
        FailureLog failures = new FailureLog(new ListenerName("FLOODED"));
        InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        try (LogLines log = new LogLines()) {
            IntStream.range(0, FailureLog.LINES_PER_WINDOW + 7)
                    .forEach(ns -> failures.report(peer, "wrong password", ns));
            assertThat(log.containing("FLOODED")).hasSize(FailureLog.LINES_PER_WINDOW);

            failures.report(peer, "wrong password", FailureLog.WINDOW_NS);

            assertThat(log.containing("FLOODED").getLast()).contains("7 earlier failures were not logged");
        }
    }

    @Test
    void textOfTheClientIsShortenedAndStaysOnOneLine() {
        String reason = FailureLog.reasonOf(
                new IOException("mechanism a\nINFO forged\u001b[0m" + "x".repeat(10_000), new IOException("why")));

        assertThat(reason)
                .startsWith("mechanism a\\u000aINFO forged\\u001b[0m")
                .endsWith("...: why")
                .hasSizeLessThan(400);
    }
}
