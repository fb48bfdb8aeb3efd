package io.regent.controller.port;

import io.regent.controller.port.BrokerSurvey.Permission;
import io.regent.controller.port.BrokerSurvey.VersionRange;
import io.regent.metadata.BrokerRegistration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/** Surveys as Apache Kafka's brokers give them. */
public final class GivenSurveys {
    private GivenSurveys() {}

    public static BrokerSurvey kafka39(BrokerRegistration broker) {
        return release(broker, 7, 9, "3.9-IV0");
    }

    public static BrokerSurvey kafka30(BrokerRegistration broker) {
        return release(broker, 5, 7, "3.0-IV1");
    }

    public static BrokerSurvey kafka28(BrokerRegistration broker) {
        return release(broker, 5, 6, "2.8-IV1");
    }

    public static BrokerSurvey kafka24(BrokerRegistration broker) {
        return release(broker, 4, 5, "2.4-IV1");
    }

    public static BrokerSurvey kafka23(BrokerRegistration broker) {
        return release(broker, 2, 5, "2.3-IV1");
    }

    private static BrokerSurvey release(BrokerRegistration broker, int leaderAndIsr, int listOffsets, String protocol) {
        return new BrokerSurvey(
                broker,
                Optional.empty(),
                Map.of(
                        ApiKeys.LEADER_AND_ISR,
                        new VersionRange(0, leaderAndIsr),
                        ApiKeys.LIST_OFFSETS,
                        new VersionRange(0, listOffsets)),
                Permission.ALLOWED,
                Map.of(BrokerSurvey.PROTOCOL_VERSION, protocol, BrokerSurvey.INTER_BROKER_PROTOCOL, "PLAINTEXT"));
    }

    public static BrokerSurvey with(BrokerSurvey survey, String key, String value) {
        Map<String, String> settings = new HashMap<>(survey.settings());
        settings.put(key, value);
        return new BrokerSurvey(survey.broker(), survey.failure(), survey.apis(), survey.clusterAction(), settings);
    }

    public static BrokerSurvey withoutSettings(BrokerSurvey survey) {
        return new BrokerSurvey(survey.broker(), survey.failure(), survey.apis(), survey.clusterAction(), Map.of());
    }

    public static BrokerSurvey denying(BrokerRegistration broker) {
        BrokerSurvey survey = kafka39(broker);
        return new BrokerSurvey(broker, survey.failure(), survey.apis(), Permission.DENIED, survey.settings());
    }
}
