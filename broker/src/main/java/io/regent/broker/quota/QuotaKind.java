package io.regent.broker.quota;

import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.quota.ClientQuotaType;

/** What a client's quota limits, with Kafka's names for it. */
enum QuotaKind {
    PRODUCE("Produce", "byte-rate", QuotaConfigs.PRODUCER_BYTE_RATE_OVERRIDE_CONFIG, ClientQuotaType.PRODUCE),
    FETCH("Fetch", "byte-rate", QuotaConfigs.CONSUMER_BYTE_RATE_OVERRIDE_CONFIG, ClientQuotaType.FETCH),
    REQUEST("Request", "request-time", QuotaConfigs.REQUEST_PERCENTAGE_OVERRIDE_CONFIG, ClientQuotaType.REQUEST),
    MUTATION(
            "ControllerMutation",
            "tokens",
            QuotaConfigs.CONTROLLER_MUTATION_RATE_OVERRIDE_CONFIG,
            ClientQuotaType.CONTROLLER_MUTATION);

    final String group;
    final String metric;
    final String key;
    final ClientQuotaType type;

    QuotaKind(String group, String metric, String key, ClientQuotaType type) {
        this.group = group;
        this.metric = metric;
        this.key = key;
        this.type = type;
    }
}
