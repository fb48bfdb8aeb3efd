package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

/**
 * A SCRAM user with ACLs and a delegation token, a password that is stored encrypted, and a check that broker 1 honours
 * them.
 */
record StoredLogins(StoredNodes nodes) {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String PLAIN_USERS = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
    private static final String ALICE = SCRAM + "username=alice password=wonderland;";
    private static final String CENTURY_MS =
            Long.toString(Duration.ofDays(36_500).toMillis());
    private static final String TOKEN_FILE = "token.jaas";

    /** The settings of a broker. There is no TLS, because a certificate would expire. */
    static Map<String, String> settings() {
        return Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + TestPorts.next() + ",SASL_PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256,PLAIN",
                "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
                SCRAM + ";",
                PLAIN_USERS,
                PLAIN + "user_bob=replaced;",
                "authorizer.class.name",
                "kafka.security.authorizer.AclAuthorizer",
                "super.users",
                "User:ANONYMOUS",
                "password.encoder.secret",
                "only for this test",
                "delegation.token.secret.key",
                "only for this test",
                "delegation.token.expiry.time.ms",
                CENTURY_MS,
                "delegation.token.max.lifetime.ms",
                CENTURY_MS);
    }

    void write() throws Exception {
        try (Admin admin = nodes.admin()) {
            admin.createTopics(Stream.of("shop-orders", "shop-cards")
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            admin.createAcls(List.of(
                            acl("shop-", PatternType.PREFIXED, AclPermissionType.ALLOW),
                            acl("shop-cards", PatternType.LITERAL, AclPermissionType.DENY)))
                    .all()
                    .get();
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "wonderland")))
                    .all()
                    .get();
        }
        nodes.configureFirstBroker(PLAIN_USERS, PLAIN + "user_bob=stored;");
        await().atMost(StoredNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> !visibleTopics(ALICE).isEmpty());
        try (Admin alice = login(ALICE)) {
            DelegationToken token =
                    alice.createDelegationToken().delegationToken().get();
            Files.writeString(
                    nodes.file(TOKEN_FILE),
                    SCRAM
                            + "tokenauth=true username=\"%s\" password=\"%s\";"
                                    .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String()));
        }
    }

    private static AclBinding acl(String topic, PatternType pattern, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry("User:alice", "*", AclOperation.ALL, permission));
    }

    void verify() throws Exception {
        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(visibleTopics(ALICE)).containsExactly("shop-orders"));
        assertThat(visibleTopics(Files.readString(nodes.file(TOKEN_FILE)))).containsExactly("shop-orders");
        assertThat(visibleTopics(PLAIN + "username=bob password=stored;")).isEmpty();
        assertThatThrownBy(() -> visibleTopics(SCRAM + "username=alice password=wrong;"))
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    private Set<String> visibleTopics(String jaas) throws Exception {
        try (Admin user = login(jaas)) {
            return user.listTopics().names().get();
        }
    }

    private Admin login(String jaas) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                nodes.address("SASL_PLAINTEXT"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                jaas.startsWith(PLAIN) ? "PLAIN" : "SCRAM-SHA-256",
                "sasl.jaas.config",
                jaas));
    }
}
