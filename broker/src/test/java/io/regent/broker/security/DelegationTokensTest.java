package io.regent.broker.security;

import static io.regent.broker.SaslCluster.canLogIn;
import static io.regent.broker.SaslCluster.soon;
import static io.regent.broker.SaslCluster.withToken;
import static io.regent.broker.security.acl.Acls.allow;
import static io.regent.broker.security.acl.Acls.resource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.regent.broker.BrokerServer;
import io.regent.broker.CapturedLog;
import io.regent.broker.SaslCluster;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.DelegationTokenOwnerMismatchException;
import org.apache.kafka.common.errors.InvalidPrincipalTypeException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class DelegationTokensTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private static SaslCluster cluster;
    private static BrokerServer broker;
    private static CuratorFramework zooKeeper;
    private static Admin admin;
    private static Admin alice;
    private static Admin bob;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new SaslCluster(dir);
        broker = cluster.start(1, Map.of("delegation.token.expiry.check.interval.ms", "100"));
        zooKeeper = cluster.zooKeeper("");
        admin = cluster.admin(broker);
        alice = cluster.newUser(broker, "alice");
        bob = cluster.newUser(broker, "bob");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    private static DelegationToken create(Admin client, CreateDelegationTokenOptions options) throws Exception {
        return client.createDelegationToken(options).delegationToken().get();
    }

    private static DelegationToken create(Admin client) throws Exception {
        return create(client, new CreateDelegationTokenOptions());
    }

    private static long renew(Admin client, byte[] hmac, long periodMs) throws Exception {
        return client.renewDelegationToken(hmac, new RenewDelegationTokenOptions().renewTimePeriodMs(periodMs))
                .expiryTimestamp()
                .get();
    }

    private static void expire(Admin client, DelegationToken token, long periodMs) throws Exception {
        client.expireDelegationToken(token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(periodMs))
                .expiryTimestamp()
                .get();
    }

    private static List<DelegationToken> seenBy(Admin client) throws Exception {
        return client.describeDelegationToken().delegationTokens().get();
    }

    private static void grant(AclBinding acl) throws Exception {
        admin.createAcls(List.of(acl)).all().get();
    }

    @Test
    void aTokenLogsInAsItsOwnerUntilItIsExpiredAndIsNeverLogged() throws Exception {
        try (CapturedLog log = new CapturedLog("io.regent", Level.TRACE)) {
            DelegationToken token = create(alice);
            grant(allow("alice", AclOperation.DESCRIBE, resource(ResourceType.CLUSTER, "kafka-cluster")));

            Admin worker = cluster.keep(Admin.create(withToken(broker, token)));
            assertThat(worker.describeAcls(AclBindingFilter.ANY).values().get()).isNotEmpty();
            assertThatThrownBy(() -> create(worker)).hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
            assertThatThrownBy(() -> renew(worker, token.hmac(), -1))
                    .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);

            expire(alice, token, -1);
            assertThat(canLogIn(withToken(broker, token))).isFalse();
            assertThatThrownBy(() -> expire(alice, token, -1))
                    .hasCauseInstanceOf(DelegationTokenNotFoundException.class);
            assertThat(log.lines()).isNotEmpty().noneMatch(line -> line.contains(token.hmacAsBase64String()));
        }
    }

    @Test
    void lifetimesAreCappedByTheConfigurationAndRenewalsByTheLifetime() throws Exception {
        DelegationToken token = create(alice, new CreateDelegationTokenOptions().maxlifeTimeMs(Long.MAX_VALUE));
        TokenInformation created = token.tokenInfo();

        assertThat(created.expiryTimestamp() - created.issueTimestamp()).isEqualTo(DAY_MS);
        assertThat(created.maxTimestamp() - created.issueTimestamp()).isEqualTo(7 * DAY_MS);
        assertThat(renew(alice, token.hmac(), Long.MAX_VALUE)).isEqualTo(created.maxTimestamp());
        assertThat(seenBy(alice))
                .filteredOn(token::equals)
                .singleElement()
                .returns(created.maxTimestamp(), renewed -> renewed.tokenInfo().expiryTimestamp());
    }

    @Test
    void onlyTheOwnerAndRenewersManageAToken() throws Exception {
        DelegationToken token = create(alice, new CreateDelegationTokenOptions().renewers(List.of(user("bob"))));

        assertThatThrownBy(() -> renew(admin, token.hmac(), -1))
                .hasCauseInstanceOf(DelegationTokenOwnerMismatchException.class);
        assertThatThrownBy(() -> expire(admin, token, -1))
                .hasCauseInstanceOf(DelegationTokenOwnerMismatchException.class);
        assertThatThrownBy(() -> renew(alice, new byte[64], -1))
                .hasCauseInstanceOf(DelegationTokenNotFoundException.class);
        assertThat(renew(bob, token.hmac(), 2 * DAY_MS))
                .isGreaterThan(token.tokenInfo().expiryTimestamp());
        assertThatThrownBy(() -> create(
                        alice, new CreateDelegationTokenOptions().renewers(List.of(new KafkaPrincipal("Group", "g")))))
                .hasCauseInstanceOf(InvalidPrincipalTypeException.class);
    }

    @Test
    void aTokenForAnotherOwnerNeedsARight() throws Exception {
        CreateDelegationTokenOptions forCarol = new CreateDelegationTokenOptions().owner(user("carol"));
        assertThatThrownBy(() -> create(alice, forCarol))
                .hasCauseInstanceOf(DelegationTokenAuthorizationException.class);

        grant(allow("alice", AclOperation.CREATE_TOKENS, resource(ResourceType.USER, "User:carol")));

        assertThat(create(alice, forCarol).tokenInfo())
                .returns(user("carol"), TokenInformation::owner)
                .returns(user("alice"), TokenInformation::tokenRequester);
    }

    @Test
    void theTokensOfOthersAreShownOnlyWithARightOnTheTokenOrItsOwner() throws Exception {
        DelegationToken ofDave = create(admin, new CreateDelegationTokenOptions().owner(user("dave")));
        DelegationToken ofErin = create(admin, new CreateDelegationTokenOptions().owner(user("erin")));
        assertThat(seenBy(bob)).doesNotContain(ofDave, ofErin);

        grant(allow("bob", AclOperation.DESCRIBE_TOKENS, resource(ResourceType.USER, "User:dave")));
        grant(allow(
                "bob",
                AclOperation.DESCRIBE,
                resource(ResourceType.DELEGATION_TOKEN, ofErin.tokenInfo().tokenId())));

        assertThat(seenBy(bob)).contains(ofDave, ofErin);
        assertThat(bob.describeDelegationToken(new DescribeDelegationTokenOptions().owners(List.of(user("dave"))))
                        .delegationTokens()
                        .get())
                .containsExactly(ofDave);
    }

    @Test
    void anExpiredTokenIsDeleted() throws Exception {
        DelegationToken token = create(alice);
        DelegationToken kept = create(alice);

        expire(alice, token, 0);

        soon().until(() -> !seenBy(alice).contains(token));
        assertThat(zooKeeper.getChildren().forPath("/delegation_token/tokens"))
                .contains(kept.tokenInfo().tokenId())
                .doesNotContain(token.tokenInfo().tokenId());
    }

    /** The znode and the secret are those of Apache Kafka 3.9.2 for this id and key. */
    @Test
    void acceptsATokenThatKafkaHasWritten() throws Exception {
        zooKeeper.create().forPath("/delegation_token/tokens/tid", Utils.utf8("""
                {"issueTimestamp":1,"renewers":["User%3Aa%20l"],"tokenRequester":"User%3Abob","tokenId":"tid","owner":"User%3Abob","expiryTimestamp":4102444800000,"maxTimestamp":4102444800000,"version":3}"""));
        zooKeeper
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath("/delegation_token/token_changes/token_change_", Utils.utf8("tid"));
        DelegationToken token = new DelegationToken(
                new TokenInformation("tid", user("bob"), List.of(user("a l")), 1, 4102444800000L, 4102444800000L),
                Base64.getDecoder()
                        .decode(
                                "gv7vWDxbsp4lNdarIeau1mcnFGF7OuPmzQJWYDssrN+38hTO2k5gEUzzrRGBfxWhzhEA5saWyRNxTDaFQ7GANA=="));

        soon().until(() -> seenBy(bob).contains(token));
        assertThat(canLogIn(withToken(broker, token))).isTrue();
    }

    @Test
    void tokensSurviveARestartAndAreRefusedWithoutASecretKey(@TempDir Path dir) throws Exception {
        try (SaslCluster own = new SaslCluster(dir)) {
            BrokerServer first = own.start(1, Map.of());
            DelegationToken token = create(own.admin(first));
            first.shutdown();
            BrokerServer second = own.start(1, Map.of());
            assertThat(canLogIn(withToken(second, token))).isTrue();
            second.shutdown();

            BrokerServer withoutKey = own.start(1, Map.of("delegation.token.secret.key", ""));

            assertThat(canLogIn(withToken(withoutKey, token))).isFalse();
            assertThatThrownBy(() -> create(own.admin(withoutKey)))
                    .hasCauseInstanceOf(DelegationTokenDisabledException.class);
        }
    }
}
