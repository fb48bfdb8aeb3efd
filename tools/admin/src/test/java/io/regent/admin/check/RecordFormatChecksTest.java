package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordFormatChecksTest {

    private final GivenObservation given = new GivenObservation().with("regent.node.roles", "controller");

    @Test
    void aControllerIsWarnedOfTheBrokersWhoseDefaultIsOld() {
        given.kafka(1, versions("2.8-IV1", "0.10.2-IV0")).kafka(2, versions("2.8", "0.11.0"));

        assertThat(RecordFormatChecks.of(given.build())).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("old-record-format");
            assertThat(finding.key()).contains("log.message.format.version");
            assertThat(finding.nodes()).containsExactly(1);
        });
    }

    @Test
    void anOldTopicIsNamedWithTheBrokersWhoseProtocolIsOldOrUnknown() {
        given.onlyTopic("ancient", Map.of("message.format.version", "0.9.0"))
                .kafka(1, versions("2.8", "2.8"))
                .kafka(2, versions("3.0", "3.0"))
                .unreachableKafka(3);

        assertThat(RecordFormatChecks.of(given.build())).singleElement().satisfies(finding -> {
            assertThat(finding.message()).contains("ancient", "acks=all");
            assertThat(finding.nodes()).containsExactly(1, 3);
        });
    }

    @Test
    void aFormatThatAllBrokersIgnoreIsNotReported() {
        given.onlyTopic("ancient", Map.of("message.format.version", "0.9.0"))
                .kafka(1, versions("3.0", "0.10.2"))
                .regent(2, versions("2.8", "0.10.2"));

        assertThat(RecordFormatChecks.of(given.build())).isEmpty();
    }

    private static Map<String, String> versions(String protocol, String format) {
        return Map.of("inter.broker.protocol.version", protocol, "log.message.format.version", format);
    }
}
