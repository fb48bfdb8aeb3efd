package io.regent.broker.network;

import static io.regent.broker.network.SecuredServer.PASSWORD;
import static io.regent.broker.network.SecuredServer.alice;
import static io.regent.broker.network.SecuredServer.login;
import static org.apache.kafka.common.security.auth.SecurityProtocol.PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SSL;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.transport.SocketTransport;
import io.regent.broker.security.TestCertificates;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class BrokerLoginsTest {
    private static final String BROKERS_CLIENT_ID = "broker-1-fetcher-0";

    private static boolean countsAsBroker(
            SecuredServer server, Map<String, String> login, String clientId, AbstractRequest request)
            throws IOException {
        Map<String, String> keys = new HashMap<>(login);
        keys.put("client.id", clientId);
        try (JavaClient client = server.connect(keys)) {
            client.call(request);
        }
        Request handled = server.requests.getLast();
        boolean counts = TrafficClass.isFromBroker(handled.context());
        assertThat(handled.isFromBroker())
                .as("is exempt from quotas")
                .isEqualTo(counts
                        || (request instanceof FetchRequest && !handled.access().isRestricted()));
        return counts;
    }

    private static AbstractRequest followersFetch() {
        return FetchRequest.Builder.forReplica((short) 12, 1, 1, 0, 1, Map.of()).build();
    }

    private static SecuredServer withSuperUser(SecurityProtocol protocol, String superUser) throws Exception {
        return withSuperUser(protocol, superUser, Map.of());
    }

    private static SecuredServer withSuperUser(SecurityProtocol protocol, String superUser, Map<String, String> keys)
            throws Exception {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        authorizer.configure(Map.of("super.users", superUser));
        authorizer.completeInitialLoad();
        return new SecuredServer(
                protocol, keys, SocketTransport.preferred(), server -> server.authorizeWith(authorizer));
    }

    @Test
    void withAnAuthorizerOnlyAUserWithClusterActionCounts() throws Exception {
        try (SecuredServer server = withSuperUser(SASL_PLAINTEXT, "User:alice")) {
            assertThat(countsAsBroker(server, alice(), BROKERS_CLIENT_ID, followersFetch()))
                    .isTrue();
            assertThat(countsAsBroker(server, login("PLAIN", "bob", PASSWORD), BROKERS_CLIENT_ID, followersFetch()))
                    .isFalse();
            assertThat(countsAsBroker(
                            server,
                            alice(),
                            "admin-tool",
                            MetadataRequest.Builder.allTopics().build()))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"User:ANONYMOUS,true", "User:alice,false"})
    void anAuthorizerDecidesOnPlaintextToo(String superUser, boolean counts) throws Exception {
        try (SecuredServer server = withSuperUser(PLAINTEXT, superUser)) {
            assertThat(countsAsBroker(server, Map.of(), BROKERS_CLIENT_ID, followersFetch()))
                    .isEqualTo(counts);
        }
    }

    @Test
    void withoutAnAuthorizerAClientThatShowsNoCertificateDoesNotCount() throws Exception {
        try (SecuredServer server = new SecuredServer(SSL, Map.of("ssl.client.auth", "requested"))) {
            assertThat(countsAsBroker(server, TestCertificates.client(), BROKERS_CLIENT_ID, followersFetch()))
                    .isTrue();
            assertThat(countsAsBroker(server, Map.of(), BROKERS_CLIENT_ID, followersFetch()))
                    .isFalse();
        }
    }

    @Test
    void aBrokerCountsOnEveryListenerAndAnotherUserDoesNot() throws Exception {
        Map<String, String> keys = Map.of(
                "listeners", "SECURED://127.0.0.1:0,BROKERS://127.0.0.1:0",
                "listener.security.protocol.map", "SECURED:SASL_PLAINTEXT,BROKERS:PLAINTEXT",
                "inter.broker.listener.name", "BROKERS");
        try (SecuredServer server = withSuperUser(SASL_PLAINTEXT, "User:alice", keys)) {
            assertThat(countsAsBroker(server, alice(), BROKERS_CLIENT_ID, followersFetch()))
                    .isTrue();
            assertThat(countsAsBroker(server, login("PLAIN", "bob", PASSWORD), BROKERS_CLIENT_ID, followersFetch()))
                    .isFalse();
        }
        String jaas = PlainLoginModule.class.getName() + " required username=alice user_alice=\"" + PASSWORD
                + "\" user_bob=\"" + PASSWORD + "\";";
        for (Map<String, String> naming :
                List.of(Map.of("super.users", "User:x; User:alice"), Map.of(SecuredServer.jaasKey("PLAIN"), jaas))) {
            Map<String, String> all = new HashMap<>(keys);
            all.putAll(naming);
            try (SecuredServer withoutAuthorizer = new SecuredServer(SASL_PLAINTEXT, all)) {
                assertThat(countsAsBroker(withoutAuthorizer, alice(), BROKERS_CLIENT_ID, followersFetch()))
                        .isTrue();
                assertThat(countsAsBroker(
                                withoutAuthorizer,
                                login("PLAIN", "bob", PASSWORD),
                                BROKERS_CLIENT_ID,
                                followersFetch()))
                        .isFalse();
            }
        }
    }
}
