package io.regent.view;

import static io.regent.view.SampleClients.TILL;
import static io.regent.view.SampleClients.listing;
import static io.regent.view.SampleClients.reader;
import static io.regent.view.ServedCluster.columns;
import static io.regent.view.ServedCluster.fields;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.usage.ClientReport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientRoutesTest {
    @AutoClose
    private final ServedCluster served = new ServedCluster();

    @BeforeEach
    void addTopics() {
        served.addTopic("orders", 3);
        served.addTopic("unused", 1);
    }

    @Test
    void theClientsOfAllBrokersAreMergedFilteredAndPaged() {
        served.brokers.clients.put(1, listing(0, reader("audit", "orders.v2"), TILL));
        served.brokers.clients.put(2, listing(0, reader("billing", "orders"), TILL));
        served.brokers.clients.put(3, listing(7));

        served.awaitJson("/cluster/clients", found -> {
            assertThat(columns(found.get("rows"), "clientId", "brokers"))
                    .containsExactly("till [1,2]", "audit [1]", "billing [2]");
            assertThat(fields(found, "complete", "problems"))
                    .startsWith("false")
                    .contains("dropped");
        });
        served.awaitJson("/cluster/clients?topic=orders&offset=1", found -> {
            assertThat(fields(found, "total", "matching")).isEqualTo("3 2");
            assertThat(columns(found.get("rows"), "clientId")).containsExactly("billing");
        });
    }

    @Test
    void aMistypedTopicDoesNotLookLikeAnUnusedOne() {
        ServedCluster.BROKERS.forEach(id -> served.brokers.clients.put(id, listing(0, TILL)));

        served.awaitJson(
                "/cluster/clients?topic=unused",
                found -> assertThat(fields(found, "complete", "rows", "problems"))
                        .isEqualTo("true [] []"));
        served.awaitJson(
                "/cluster/clients?topic=order",
                found -> assertThat(fields(found, "problems")).contains("No topic of this name"));
    }

    @Test
    void theClientsAreNullIfNoBrokerCanTell() {
        served.brokers.clients.put(2, ClientReport.Missing.DENIED);
        served.brokers.hung.add(3);

        served.awaitJson("/cluster/clients", found -> {
            assertThat(columns(found.get("brokers"), "state")).containsExactly("unsupported", "denied", "failed");
            assertThat(fields(found, "complete", "total", "rows")).isEqualTo("false null null");
        });
    }
}
