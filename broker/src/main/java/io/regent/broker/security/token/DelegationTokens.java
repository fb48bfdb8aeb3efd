package io.regent.broker.security.token;

import com.google.common.collect.Iterables;
import com.google.common.math.LongMath;
import io.regent.common.ExpiryClock;
import io.regent.common.Printable;
import io.regent.zk.store.SharedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, renews and expires delegation tokens. Every broker does so itself, as in Kafka with ZooKeeper.
 *
 * <p>Thread-safe. Futures fail with the {@link ApiException} of the response; when a future succeeds, the change is in
 * force on this broker.
 */
public final class DelegationTokens implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelegationTokens.class);

    private final SharedStore<String, Token> store;
    private final TokenCredentials credentials;
    private final long maxLifetimeMs;
    private final long defaultPeriodMs;
    private final ExpiryClock clock;

    private DelegationTokens(
            AbstractConfig config, SharedStore<String, Token> store, TokenCredentials credentials, ExpiryClock clock) {
        this.store = store;
        this.credentials = credentials;
        this.maxLifetimeMs = config.getLong(DelegationTokenManagerConfigs.DELEGATION_TOKEN_MAX_LIFETIME_CONFIG);
        this.defaultPeriodMs = config.getLong(DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_TIME_MS_CONFIG);
        this.clock = clock;
    }

    /**
     * Blocks until all tokens are in the cache. The caller closes the result.
     *
     * @return empty if the broker has no secret key for tokens
     * @throws StartupException if the tokens cannot be read
     */
    public static Optional<DelegationTokens> start(
            AbstractConfig config,
            Supplier<SharedStore<String, Token>> store,
            DelegationTokenCache cache,
            Scheduler scheduler,
            ExpiryClock clock) {
        Optional<Password> secretKey = secretKey(config);
        if (secretKey.isEmpty()) {
            return Optional.empty();
        }
        DelegationTokens tokens =
                new DelegationTokens(config, store.get(), new TokenCredentials(secretKey.get(), cache), clock);
        try {
            tokens.store.start(tokens.credentials);
        } catch (RuntimeException e) {
            tokens.close();
            throw e;
        }
        long intervalMs =
                config.getLong(DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS_CONFIG);
        var _ = scheduler.schedule("delete-expired-tokens", tokens::deleteExpired, 0, intervalMs);
        return Optional.of(tokens);
    }

    /** The secret under its current or its former key; empty if tokens are disabled. */
    @SuppressWarnings("deprecation")
    public static Optional<Password> secretKey(AbstractConfig config) {
        Password formerKey = config.getPassword(DelegationTokenManagerConfigs.DELEGATION_TOKEN_SECRET_KEY_ALIAS_CONFIG);
        Password key = config.getPassword(DelegationTokenManagerConfigs.DELEGATION_TOKEN_SECRET_KEY_CONFIG);
        return Optional.ofNullable(key == null ? formerKey : key)
                .filter(secret -> !secret.value().isEmpty());
    }

    /** @param lifetimeMs at most the configured maximum, which also applies if this is not positive */
    public CompletableFuture<DelegationToken> create(
            KafkaPrincipal owner, KafkaPrincipal requester, List<KafkaPrincipal> renewers, long lifetimeMs) {
        if (!credentials.hasRoom(Runtime.getRuntime().maxMemory())) {
            LOG.warn(
                    "Refused a delegation token for {}, because tokens have used up their share of the heap. Expire unused tokens, or raise the heap.",
                    Printable.forLog(requester.toString()));
            return CompletableFuture.failedFuture(Errors.THROTTLING_QUOTA_EXCEEDED.exception());
        }
        long nowMs = clock.laterMs();
        long maxMs =
                LongMath.saturatedAdd(nowMs, lifetimeMs <= 0 ? maxLifetimeMs : Math.min(lifetimeMs, maxLifetimeMs));
        Token token = new Token(Uuid.randomUuid().toString(), owner, requester, renewers, nowMs, maxMs, maxMs)
                .expiringIn(defaultPeriodMs, nowMs);
        return change(token::id, stored -> stored.or(() -> Optional.of(token))).thenApply(created -> {
            LOG.info(
                    "{} has created a delegation token for {}",
                    Printable.forLog(requester.toString()),
                    Printable.forLog(owner.toString()));
            return credentials.withSecret(token);
        });
    }

    /**
     * Returns the token's new expiry time.
     *
     * @param periodMs the remaining lifetime; if negative, the configured period
     */
    public CompletableFuture<Long> renew(KafkaPrincipal principal, byte[] hmac, long periodMs) {
        long laterMs = clock.laterMs();
        // A refusal deletes nothing, so it need not wait for the other clocks.
        long earlierMs = clock.isCompared() ? clock.earlierMs() : laterMs;
        return change(() -> credentials.idOf(hmac), stored -> {
                    Token token = stored.orElseThrow(Errors.DELEGATION_TOKEN_NOT_FOUND::exception);
                    token.checkManagedBy(principal);
                    token.checkNotExpired(earlierMs);
                    return Optional.of(token.expiringIn(periodMs < 0 ? defaultPeriodMs : periodMs, laterMs));
                })
                .thenApply(renewed -> renewed.orElseThrow().expiryMs());
    }

    /**
     * Returns the token's new expiry time.
     *
     * @param periodMs the remaining lifetime; if negative, the token is deleted
     */
    public CompletableFuture<Long> expire(KafkaPrincipal principal, byte[] hmac, long periodMs) {
        if (periodMs >= 0) {
            return renew(principal, hmac, periodMs);
        }
        return change(() -> credentials.idOf(hmac), stored -> {
                    stored.ifPresent(token -> token.checkManagedBy(principal));
                    return Optional.empty();
                })
                .thenApply(deleted -> clock.laterMs());
    }

    /** The tokens that a filter accepts, with their secrets. */
    public List<DelegationToken> describe(Predicate<TokenInformation> filter) {
        return credentials.all().stream()
                .filter(token -> filter.test(token.information()))
                .map(credentials::withSecret)
                .toList();
    }

    /**
     * Deletes expired tokens; every node runs this. Expiry is checked again on the stored token, so a token that was
     * just renewed survives.
     */
    private void deleteExpired() {
        long nowMs = clock.earlierMs();
        Map<String, UnaryOperator<Optional<Token>>> deletions = new HashMap<>();
        credentials.all().stream()
                .filter(token -> token.isExpired(nowMs))
                .forEach(token -> deletions.put(token.id(), stored -> stored.filter(each -> !each.isExpired(nowMs))));
        if (!deletions.isEmpty()) {
            var _ = store.update(() -> deletions).exceptionally(failure -> {
                LOG.warn(
                        "Cannot delete the expired delegation tokens: {}. The next check tries again",
                        failure.getMessage());
                return Map.of();
            });
        }
    }

    /** @param id is called once this broker knows the tokens that others have created before */
    private CompletableFuture<Optional<Token>> change(Supplier<String> id, UnaryOperator<Optional<Token>> change) {
        AtomicReference<Optional<Token>> result = new AtomicReference<>();
        return store.update(() -> Map.of(id.get(), stored -> {
                    result.set(change.apply(stored));
                    return result.get();
                }))
                .thenApply(failures -> {
                    if (!failures.isEmpty()) {
                        throw Iterables.getOnlyElement(failures.values());
                    }
                    return result.get();
                });
    }

    @Override
    public void close() {
        store.close();
    }
}
