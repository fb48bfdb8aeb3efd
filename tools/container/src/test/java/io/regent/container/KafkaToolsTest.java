package io.regent.container;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls that are refused before a cluster is needed. {@code ContainerIT} runs the others. */
class KafkaToolsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kafka-topics --alter --topic a --bootstrap-server localhost:1  | kafka-topics: this image does not translate --alter
            kafka-topics.sh --list --create --bootstrap-server localhost:1 | give exactly one of --list, --create
            kafka-topics --create --bootstrap-server localhost:1           | --topic is missing
            kafka-topics --list                                            | --bootstrap-server is missing
            kafka-topics --list --bootstrap-server                         | --bootstrap-server needs a value
            kafka-topics --list --bootstrap=localhost                      | 'localhost' is not HOST:PORT
            kafka-acls.sh --list                                           | this image does not have kafka-acls.sh
            cub sr-ready localhost 1 30                                    | translates only "kafka-ready
            """)
    void whatIsNotTranslatedIsNamed(String call, String message) {
        List<String> words = Draft.words(call);
        KafkaTools tools = new KafkaTools(
                command -> {
                    throw new AssertionError("ran " + command);
                },
                new PrintWriter(new StringWriter()));

        assertThatThrownBy(() -> tools.run(words.getFirst(), words.subList(1, words.size())))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
    }
}
