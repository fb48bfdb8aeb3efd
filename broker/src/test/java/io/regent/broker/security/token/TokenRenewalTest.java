package io.regent.broker.security.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.common.ExpiryClock;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.store.SharedStore;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.DelegationTokenExpiredException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class TokenRenewalTest {
    private static final KafkaPrincipal OWNER = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    private static final long PERIOD_MS = 60_000;

    private final FakeTime time = new FakeTime(1_700_000_000_000L);

    @Test
    void beforeTheClocksAreComparedATokenIsRenewedOnlyUntilItExpires() throws Exception {
        try (ZkFixture zk = new ZkFixture();
                DelegationTokens tokens = start(zk, FakeClocks.of(() -> 0, time::milliseconds))) {
            byte[] hmac = tokens.create(OWNER, OWNER, List.of(), -1).get().hmac();
            assertThat(tokens.renew(OWNER, hmac, PERIOD_MS).get()).isEqualTo(time.milliseconds() + PERIOD_MS);

            time.sleep(PERIOD_MS + 1);

            assertThatThrownBy(() -> tokens.renew(OWNER, hmac, PERIOD_MS).get())
                    .hasCauseInstanceOf(DelegationTokenExpiredException.class);
        }
    }

    private DelegationTokens start(ZkFixture zk, ExpiryClock clock) throws Exception {
        var config = new AbstractConfig(
                DelegationTokenManagerConfigs.CONFIG_DEF, Map.of("delegation.token.secret.key", "key"), false);
        var store = new SharedStore<>("tokens", new TokenLayout(), zk.session("tokens"), () -> {});
        var cache = new DelegationTokenCache(ScramMechanism.mechanismNames());
        return DelegationTokens.start(config, () -> store, cache, new FakeScheduler(time), clock)
                .orElseThrow();
    }
}
