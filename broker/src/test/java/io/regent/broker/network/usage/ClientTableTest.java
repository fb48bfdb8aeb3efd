package io.regent.broker.network.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.regent.broker.network.usage.ClientUsage.TopicUse;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientTableTest {
    private static final short OLD = 2;
    private static final short CURRENT = 3;
    private static final ListenerName LISTENER = new ListenerName("PLAINTEXT");

    private long nowMs = 1_000;
    private InetAddress address = InetAddresses.forString("192.0.2.1");
    private final ClientTable table = new ClientTable(() -> nowMs);

    @AfterEach
    void staysWithinItsBound() {
        assertThat(table.heldBytes()).isLessThanOrEqualTo(ClientTable.MAX_BYTES);
    }

    private UsageRecorder produce(ConnectionUsage connection, String clientId, short version) {
        var header = new RequestHeader(ApiKeys.PRODUCE, version, clientId, 1);
        var request = new RequestContext(
                header,
                "connection",
                address,
                KafkaPrincipal.ANONYMOUS,
                LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        UsageRecorder usage = connection.requestArrived(request, 100);
        usage.parsed(header);
        return usage;
    }

    private ConnectionUsage connect(String clientId, short version) {
        ConnectionUsage connection = new ConnectionUsage(table);
        produce(connection, clientId, version);
        return connection;
    }

    private void flood(String prefix, int clientIds, short version) {
        ConnectionUsage connection = new ConnectionUsage(table);
        for (int i = 0; i < clientIds; i++) {
            produce(connection, i + prefix, version);
        }
        connection.close();
    }

    private Optional<ClientUsage> find(String clientId) {
        return table.listing().clients().stream()
                .filter(client -> client.identity().clientId().equals(clientId))
                .findAny();
    }

    @Test
    void connectionsShareAnEntryThatOutlivesThem() {
        ConnectionUsage first = connect("shop", OLD);
        ConnectionUsage second = new ConnectionUsage(table);
        produce(second, "shop", CURRENT).read("prices");
        produce(second, "shop", CURRENT).wrote("orders");
        nowMs = 5_000;
        UsageRecorder late = produce(second, "shop", CURRENT);
        assertThat(find("shop").orElseThrow().connections()).isEqualTo(2);

        first.close();
        second.close();
        second.close();
        late.produced((short) -1);
        late.produced((short) 32);
        late.wrote("orders");
        late.wrote("refunds");
        late.responded(7);

        var shop = new ClientUsage(
                new ClientIdentity("User:ANONYMOUS", "shop", "192.0.2.1", "", ""),
                0,
                5_000,
                400,
                7,
                List.of(-1),
                List.of(new TopicUse("orders", 5_000), new TopicUse("refunds", 5_000)),
                List.of(new TopicUse("prices", 1_000)),
                false,
                List.of("Produce v2"));
        assertThat(table.listing()).isEqualTo(new ClientReport.Listing(1_000, 5_000, 0, 0, List.of(shop)));
    }

    @Test
    void aMillionClientIdsPushOutNeitherAnOutdatedNorAConnectedClient() {
        connect("old", OLD).close();
        connect("gone", CURRENT).close();
        connect("connected", CURRENT);

        flood("", 1_000_000, CURRENT);

        ClientReport.Listing listing = table.listing();
        assertThat(listing.clients())
                .hasSizeBetween(7_000, 10_000)
                .extracting(client -> client.identity().clientId())
                .contains("old", "connected", "999999")
                .doesNotContain("gone");
        assertThat(listing.dropped() + listing.clients().size()).isEqualTo(1_000_003);
        assertThat(listing.droppedOutdated()).isZero();
    }

    @Test
    void clientsWithoutTopicsDoNotPushOutTheReaderOfOne() {
        ConnectionUsage connection = new ConnectionUsage(table);
        produce(connection, "nightly", CURRENT).read("orders");
        connection.close();

        flood("monitor", 12_000, CURRENT);

        assertThat(find("nightly")).isPresent();
        assertThat(table.listing().dropped()).isPositive();
    }

    @Test
    void aFloodOfOutdatedClientIdsDisplacesOnlyItself() {
        connect("earlier", OLD).close();
        connect("ordinary", CURRENT).close();
        flood("a", 10_000, OLD);
        address = InetAddresses.forString("192.0.2.2");
        connect("later", OLD).close();
        address = InetAddresses.forString("192.0.2.1");
        flood("b", 10_000, OLD);

        assertThat(List.of("earlier", "ordinary", "later")).allMatch(id -> find(id).isPresent());
        assertThat(table.listing().droppedOutdated()).isPositive();
    }

    @Test
    void aTableFullOfConnectedClientsTakesAnOutdatedOneAtOnceAndOthersWhenThereIsRoom() {
        List<ConnectionUsage> crowd = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            crowd.add(connect("" + i, CURRENT));
        }
        long dropped = table.listing().dropped();
        ConnectionUsage busy = connect("busy-client", CURRENT);
        nowMs += ClientTable.RETRY_MS;
        produce(busy, "busy-client", CURRENT);
        assertThat(find("busy-client")).isEmpty();
        assertThat(table.listing().dropped()).isEqualTo(dropped + 1);

        produce(connect("old-client", CURRENT), "old-client", OLD);
        assertThat(find("old-client")).isPresent();

        crowd.forEach(ConnectionUsage::close);
        nowMs += ClientTable.RETRY_MS;
        produce(busy, "busy-client", CURRENT);
        assertThat(find("busy-client")).isPresent();
    }

    @Test
    void longNamesAndManyTopicsLeaveRoomForAnotherClient() {
        for (int i = 0; i < 20; i++) {
            UsageRecorder usage = produce(new ConnectionUsage(table), i + "x".repeat(32_000), CURRENT);
            for (int topic = 0; topic < 2_000; topic++) {
                usage.read(topic + "t".repeat(240));
            }
        }
        assertThat(table.listing().clients())
                .hasSize(20)
                .allMatch(client ->
                        client.topicsDropped() && client.identity().clientId().length() == 256);

        connect("small", CURRENT);
        assertThat(find("small")).isPresent();
    }

    @Test
    void aRequestOfAForgottenClientTakesNoRoom() {
        ConnectionUsage connection = new ConnectionUsage(table);
        UsageRecorder late = produce(connection, "gone", CURRENT);
        connection.close();
        flood("", 10_000, CURRENT);
        long before = table.heldBytes();

        late.wrote("orders");

        assertThat(table.heldBytes()).isEqualTo(before);
    }

    @Test
    void theOutdatedVersionsAreExactlyThoseThatKafka4Lacks() {
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            for (short version : key.clusterAction ? List.<Short>of() : key.allVersions()) {
                boolean lacking =
                        !io.regent.kafka4.common.protocol.ApiKeys.forId(key.id).isVersionSupported(version);
                assertThat(OutdatedVersions.namesOf(OutdatedVersions.bitOf(new RequestHeader(key, version, "", 1))))
                        .isEqualTo(lacking ? List.of(key.name + " v" + version) : List.of());
            }
        }
    }
}
