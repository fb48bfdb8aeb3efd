package io.regent.controller.search;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ties the model of Kafka to the histories that {@code KafkaModelIT} repeats on Kafka's processes. After a change of the model, {@code
 * -Dhistories.update=true} writes the file again, and that test has to be run.
 */
@Tag("thorough")
class KafkaHistoriesTest {

    private static final Path FILE = Path.of("..", "it-tests", "src", "test", "resources", "kafka-histories.txt");

    @Test
    void theModelPredictsTheHistoriesThatAreRepeatedOnKafka() throws IOException {
        String predicted =
                KafkaHistories.chosen().stream().map(Object::toString).collect(joining("\n"));
        if (Boolean.getBoolean("histories.update")) {
            Files.writeString(FILE, predicted);
        }
        assertThat(FILE)
                .as("run this test with -Dhistories.update=true, and then KafkaModelIT")
                .hasContent(predicted);
    }
}
