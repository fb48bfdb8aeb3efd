package io.regent.view;

import io.regent.broker.network.usage.ClientIdentity;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientUsage;
import io.regent.broker.network.usage.ClientUsage.TopicUse;
import java.util.List;

/** Clients of a broker that has run for an hour. */
final class SampleClients {
    private static final long NOW_MS = 3_600_000;

    /** An outdated producer of "orders" that has disconnected. */
    static final ClientUsage TILL = new ClientUsage(
            new ClientIdentity("User:shop", "till", "10.0.0.7", "", ""),
            0,
            60_000,
            4_200_000,
            9_000,
            List.of(1),
            List.of(new TopicUse("orders", 60_000)),
            List.of(),
            false,
            List.of("Produce v1"));

    private SampleClients() {}

    static ClientUsage reader(String clientId, String topic) {
        return new ClientUsage(
                new ClientIdentity("User:alice", clientId, "10.0.0.8", "librdkafka", "2.6.0"),
                1,
                NOW_MS,
                52_000,
                310_000_000,
                List.of(),
                List.of(),
                List.of(new TopicUse(topic, NOW_MS)),
                false,
                List.of());
    }

    static ClientReport listing(long dropped, ClientUsage... clients) {
        return new ClientReport.Listing(0, NOW_MS, dropped, 0, List.of(clients));
    }
}
