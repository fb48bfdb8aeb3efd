package io.regent.lab.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaJarsTest {
    @Test
    void outsideACheckoutTheErrorNamesOnlyTheOptionOfTheCommand(@TempDir Path home) {
        Properties before = (Properties) System.getProperties().clone();
        System.setProperty("regent.home", home.toString());
        try {
            assertThatThrownBy(() -> KafkaJars.fetched(
                            KafkaJars.Line.NEWEST, "--kafka-home", new PrintWriter(new StringWriter())))
                    .hasMessageContaining(
                            "Apache Kafka 4.x is needed: unpack it and pass its directory with --kafka-home")
                    .hasMessageNotContaining("--kraft-home");
        } finally {
            System.setProperties(before);
        }
    }
}
