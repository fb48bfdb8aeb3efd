package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.FakeAuthorizer.Right;
import io.regent.controller.fitness.BrokerSurvey;
import io.regent.controller.fitness.BrokerSurvey.Permission;
import io.regent.controller.fitness.Fitness;
import io.regent.controller.transport.Connector;
import io.regent.controller.transport.LinkSettings;
import io.regent.controller.transport.NettyTransport;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a survey finds on a running broker. */
class BrokerSurveyTest {
    private static final int NODE = FakeAuthorizer.RESTRICTED_NODE;

    @TempDir
    private static Path dir;

    @AutoClose
    private static TestCluster cluster;

    private static Endpoint listener;

    @AutoClose
    private final NettyTransport transport = new NettyTransport(
            new LinkSettings(NODE, "PLAINTEXT", 30_000, 1 << 20, Optional.empty()), new Connector("PLAINTEXT"));

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir);
        String address =
                TestCluster.address(cluster.start(1, Map.of("authorizer.class.name", FakeAuthorizer.class.getName())));
        listener = plaintext(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    private static Endpoint plaintext(int port) {
        return new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port);
    }

    private CompletableFuture<BrokerSurvey> survey(Endpoint at) {
        return transport
                .survey(new BrokerRegistration(1, 1, List.of(at), Optional.empty(), -1, Map.of(), 0, 5))
                .orTimeout(1, TimeUnit.MINUTES);
    }

    @Test
    void withAllRightsEverythingIsKnownAndNothingIsWrong() {
        FakeAuthorizer.grantAll();
        BrokerSurvey survey = survey(listener).join();

        assertThat(survey.apis()).containsKey(ApiKeys.LEADER_AND_ISR);
        assertThat(survey.protocolVersion()).isPresent();
        assertThat(survey.controllerListener()).contains("PLAINTEXT");
        assertThat(Fitness.of(new Fitness.Node(NODE, true, true, List.of(listener)), List.of(survey)))
                .isEmpty();
    }

    @Test
    void clusterActionIsIndependentOfTheRightToReadSettings() {
        FakeAuthorizer.grant(Set.of(new Right(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER)));
        BrokerSurvey allowed = survey(listener).join();
        assertThat(allowed.clusterAction()).isEqualTo(Permission.ALLOWED);
        assertThat(allowed.settings()).isEmpty();

        FakeAuthorizer.grant(Set.of(
                new Right(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER),
                new Right(AclOperation.READ, ResourceType.TOPIC)));
        BrokerSurvey denied = survey(listener).join();
        assertThat(denied.clusterAction()).isEqualTo(Permission.DENIED);
        assertThat(denied.settings()).isNotEmpty();
    }

    @Test
    void aListenerWithAnotherSecurityProtocolIsNotUsed() {
        BrokerSurvey survey = survey(new Endpoint("PLAINTEXT", "SSL", listener.host(), listener.port()))
                .join();
        assertThat(survey.failedBy(BrokerSurvey.Cause.NO_LISTENER)).isTrue();
    }

    @Test
    void aBrokerThatClosesTheConnectionIsUnreachable() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            CompletableFuture<BrokerSurvey> survey = survey(plaintext(server.getLocalPort()));
            server.accept().close();
            assertThat(survey.join().failedBy(BrokerSurvey.Cause.UNREACHABLE)).isTrue();
        }
    }
}
