package io.regent.broker;

import static io.regent.controller.port.Right.DESCRIBE_CLUSTER;
import static io.regent.controller.port.Right.DESCRIBE_TOPICS;
import static io.regent.controller.port.Right.READ_TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.FakeAuthorizer.Right;
import io.regent.common.net.HostResolver;
import io.regent.controller.election.Fitness;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.NettyTransport;
import io.regent.controller.link.transport.RightsProbe;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.BrokerSurvey.Permission;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.KnownBrokers;
import java.io.IOException;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a survey finds on a running broker. */
@Tag("thorough")
class BrokerSurveyTest {
    private static final int NODE = FakeAuthorizer.RESTRICTED_NODE;

    @TempDir
    private static Path dir;

    @AutoClose
    private static TestCluster cluster;

    private static Endpoint listener;

    @AutoClose
    private final NettyTransport transport = new NettyTransport(
            new LinkSettings(NODE, "PLAINTEXT", 30_000, 1 << 20, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM));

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
        assertThat(Fitness.of(new Fitness.Node(NODE, true, true, List.of(listener), Optional.empty()), List.of(survey)))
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
    void aDeniedMinIsrIsUnknown() {
        FakeAuthorizer.grant(Set.of(new Right(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER)));
        assertThat(minIsr()).isEqualTo(KnownBrokers.UNKNOWN_MIN_ISR);

        FakeAuthorizer.grantAll();
        assertThat(minIsr()).isEqualTo(1);
    }

    @Test
    void aProbeFindsEachRightThatTheControllersQueriesLack() {
        FakeAuthorizer.grant(Set.of(new Right(AclOperation.DESCRIBE, ResourceType.TOPIC)));
        assertThat(probe()).isEqualTo(Map.of(READ_TOPICS, Set.of("orders"), DESCRIBE_CLUSTER, Set.of()));

        FakeAuthorizer.grant(Set.of(
                new Right(AclOperation.READ, ResourceType.TOPIC),
                new Right(AclOperation.DESCRIBE, ResourceType.CLUSTER)));
        assertThat(probe()).isEqualTo(Map.of(DESCRIBE_TOPICS, Set.of("orders")));

        FakeAuthorizer.grantAll();
        assertThat(probe()).isEmpty();
    }

    private Map<?, ?> probe() {
        return RightsProbe.run(transport.nextLoop(), 1, listener, List.of("orders"))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    private int minIsr() {
        BrokerTransport.EventLoop loop = transport.nextLoop();
        CompletableFuture<Void> ready = new CompletableFuture<>();
        BrokerConnection.Listener untilReady = new BrokerConnection.Listener() {
            @Override
            public void ready() {
                ready.complete(null);
            }

            @Override
            public void closed(String reason) {
                ready.completeExceptionally(new IOException(reason));
            }
        };
        return CompletableFuture.supplyAsync(() -> loop.connect(1, listener, untilReady), loop)
                .thenCompose(connection -> ready.thenComposeAsync(done -> connection.minIsr(1), loop))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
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
