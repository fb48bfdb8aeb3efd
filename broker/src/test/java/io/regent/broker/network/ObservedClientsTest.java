package io.regent.broker.network;

import static io.regent.broker.SaslCluster.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.yammer.metrics.core.MetricName;
import io.regent.broker.CapturedLog;
import io.regent.broker.api.report.ClientsTag;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.report.VersionTag;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientUsage;
import io.regent.common.RegentVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RenewDelegationTokenRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a server tells about its clients in its table, its metrics and the request log. */
class ObservedClientsTest {
    private static final String SECRET = "open-sesame";

    private final Metrics sensors = new Metrics();
    private final RequestServer server = new RequestServer(TestServer.config(Map.of()));
    private volatile HealthReport health = HealthReport.NONE;
    private TestClient client;

    @BeforeEach
    void start() throws IOException {
        ApiRouter.Builder router = ApiRouter.builder().health(() -> health).clients(server::clients);
        for (ApiKeys key :
                List.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.ALTER_CONFIGS, ApiKeys.RENEW_DELEGATION_TOKEN)) {
            router.register(key, Rule.OPEN, request -> request.fail(new InvalidRequestException("Invalid " + SECRET)));
        }
        server.bind();
        server.measureIn(sensors);
        server.serve(router.build());
        client = new TestClient(server.boundPort(new ListenerName("PLAINTEXT")));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
        sensors.close();
    }

    private void call(String clientId, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), clientId, 1);
        client.sendRaw(TestClient.framed(request, header, 1));
        client.receive(header);
    }

    private ApiVersionsResponseData ask(ApiVersionsRequest request) throws IOException {
        return (ApiVersionsResponseData) client.call(request, 1).data();
    }

    private static ApiVersionsRequest software(String name) {
        return new ApiVersionsRequest(
                new ApiVersionsRequestData().setClientSoftwareName(name).setClientSoftwareVersion("1.0"), (short) 3);
    }

    private static FetchRequest fetch(int replicaId, int version) {
        return new FetchRequest(new FetchRequestData().setReplicaId(replicaId), (short) version);
    }

    private Map<String, Object> connectionsBySoftware() {
        return sensors.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("connections"))
                .collect(Collectors.toMap(
                        metric -> metric.metricName().tags().get("clientSoftwareName"),
                        metric -> metric.metricValue()));
    }

    @Test
    void listsApplicationsButNeitherNodesNorProbes() throws IOException {
        call("prober", new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0));
        call("shop", software("library"));
        call("shop", fetch(FetchRequest.CONSUMER_REPLICA_ID, 3));
        call("broker-2-fetcher-0", fetch(2, 3));
        call("1", fetch(FetchRequest.DEBUGGING_CONSUMER_ID, 12));
        call("7", fetch(FetchRequest.CONSUMER_REPLICA_ID, 12));

        var listing = (ClientReport.Listing) ClientsTag.in(ask(ClientsTag.request()));

        assertThat(listing.clients())
                .isEqualTo(server.clients().clients())
                .allMatch(each -> each.bytesIn() > 0 && each.bytesOut() > 0)
                .extracting(
                        each -> each.identity().clientId(),
                        each -> each.identity().software(),
                        ClientUsage::outdated)
                .containsExactly(tuple("shop", "library", List.of("Fetch v3")), tuple("7", "library", List.of()));
        client.close();
        soon().untilAsserted(() -> assertThat(server.clients().clients())
                .extracting(ClientUsage::connections)
                .containsExactly(0, 0));
    }

    @Test
    void strayBytesAreNoOutdatedClient() throws IOException {
        client.sendRaw(new byte[] {0, 0, 0, 10, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0});

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(server.clients().clients()).flatMap(ClientUsage::outdated).isEmpty();
    }

    @Test
    void sendsItsOwnFieldsOnlyWhenAskedAndNoClientsDuringAStall() throws IOException {
        ApiVersionsResponseData ordinary = ask(software("library"));
        assertThat(ordinary.unknownTaggedFields()).isEmpty();
        assertThat(HealthReport.isIn(ordinary)).isFalse();
        assertThat(ClientsTag.in(ordinary)).isEqualTo(ClientReport.Missing.UNSUPPORTED);

        health = HealthReport.ofStall(1);
        assertThat(HealthReport.isIn(ask(HealthReport.request()))).isTrue();
        assertThat(VersionTag.in(ask(HealthReport.request()))).contains(RegentVersion.current());
        assertThat(ClientsTag.in(ask(ClientsTag.request()))).isEqualTo(ClientReport.Missing.STALLED);
    }

    @Test
    void metricsNameABoundedNumberOfKindsOfSoftware() throws IOException {
        for (int i = 0; i < SoftwareLabels.MAX_KINDS + 20; i++) {
            call("shop", software("library" + i));
            call("shop", fetch(FetchRequest.CONSUMER_REPLICA_ID, 3));
            call("shop", fetch(FetchRequest.CONSUMER_REPLICA_ID, 4));
        }

        String deprecated = "kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,request=FetchConsumer,";
        assertThat(KafkaYammerMetrics.defaultRegistry().allMetrics().keySet())
                .extracting(MetricName::getMBeanName)
                .filteredOn(name -> name.startsWith(deprecated) && name.matches(".*Name=(library|other).*"))
                .hasSize(SoftwareLabels.MAX_KINDS + 1)
                .contains(deprecated + "version=3,clientSoftwareName=library0,clientSoftwareVersion=1.0");
        soon().untilAsserted(() -> assertThat(connectionsBySoftware().values())
                .hasSizeLessThanOrEqualTo(SoftwareLabels.MAX_KINDS + 1)
                .containsOnlyOnce(1));
        client.close();
        soon().untilAsserted(() -> assertThat(connectionsBySoftware().values()).containsOnly(0));
    }

    @Test
    void logsOnlyOutdatedRequestsAtInfoAndEscapesTheirStrings() throws IOException {
        try (CapturedLog log = new CapturedLog(RequestLog.LOGGER_NAME, Level.INFO)) {
            call("current", fetch(FetchRequest.CONSUMER_REPLICA_ID, 4));
            call("old\"\n\u0085", fetch(FetchRequest.CONSUMER_REPLICA_ID, 3));

            soon().until(() -> !log.lines().isEmpty());
            assertThat(log.lines()).singleElement().asString().matches("Completed request:[ -~]*");
            JsonNode line = new ObjectMapper().readTree(log.lines().getFirst().replace("Completed request:", ""));
            assertThat(line.at("/requestHeader/clientId").asText()).startsWith("old\"");
            assertThat(line.at("/requestHeader/requestApiVersionDeprecated").asBoolean())
                    .isTrue();
            assertThat(line.at("/request/replicaId").asInt()).isEqualTo(-1);
            assertThat(line.at("/response/responses").isArray()).isTrue();
        }
    }

    @Test
    void logsNeitherRecordsNorSecrets() throws IOException {
        byte[] secret = SECRET.getBytes(UTF_8);
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(secret));
        ProduceRequestData produce = new ProduceRequestData().setAcks((short) 1);
        produce.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        var setting =
                new AlterConfigsRequest.Config(List.of(new AlterConfigsRequest.ConfigEntry("plugin.key", SECRET)));
        try (CapturedLog log = new CapturedLog(RequestLog.LOGGER_NAME, Level.TRACE)) {
            call("shop", new ProduceRequest(produce, (short) 9));
            call(
                    "shop",
                    new AlterConfigsRequest.Builder(
                                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), setting), false)
                            .build());
            call(
                    "shop",
                    new RenewDelegationTokenRequest.Builder(new RenewDelegationTokenRequestData().setHmac(secret))
                            .build());

            soon().untilAsserted(() -> assertThat(String.join("\n", log.lines()))
                    .contains(
                            "{\"index\":0,\"recordsSizeInBytes\":" + records.sizeInBytes() + "}",
                            "\"plugin.key\",\"value\":\"[hidden]\"",
                            "\"hmac\":\"[hidden]\"")
                    .doesNotContain(SECRET));
        }
    }
}
