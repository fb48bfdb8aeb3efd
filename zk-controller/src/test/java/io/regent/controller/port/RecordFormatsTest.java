package io.regent.controller.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationTag;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordFormatsTest {
    private static final BrokerRegistration BROKER = GivenBrokers.broker(1, 101);

    @ParameterizedTest
    @CsvSource({
        "2.8-IV1, 0.10.2-IV0, '', true",
        "2.8-IV1, 0.11.0-IV2, '', false",
        "2.8-IV1, 3.0-IV1, '', false",
        "2.8-IV1, 2.8-IV1, 0.9.0, true",
        "2.8-IV1, 0.10.2-IV0, 2.8, false",
        "2.8-IV1, 2.8-IV1, nonsense, true",
        "2.8-IV1, '', '', true",
        "'', 0.10.2-IV0, '', true",
        "'', '', '', true",
        "3.0-IV1, 0.10.2-IV0, 0.9.0, false",
        "3.1-IV0, '', '', false"
    })
    void theTopicsFormatOrElseTheBrokersDecidesAndWhatIsUnknownIsOld(
            String protocol, String ofBroker, String ofTopic, boolean mayWriteOld) {
        BrokerSurvey survey = GivenSurveys.with(
                GivenSurveys.with(BrokerSurvey.blank(BROKER), BrokerSurvey.PROTOCOL_VERSION, protocol),
                "log.message.format.version",
                ofBroker);
        Map<String, String> topic = ofTopic.isEmpty() ? Map.of() : Map.of("message.format.version", ofTopic);

        assertThat(RecordFormats.mayWriteOld(survey, topic)).isEqualTo(mayWriteOld);
    }

    @Test
    void regentNeverWritesAnOldFormat() {
        BrokerSurvey unknown = BrokerSurvey.blank(BROKER.withTag(new RegistrationTag(1)));

        assertThat(RecordFormats.mayWriteOld(unknown, Map.of("message.format.version", "0.9.0")))
                .isFalse();
    }
}
