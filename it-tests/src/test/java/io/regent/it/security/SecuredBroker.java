package io.regent.it.security;

import static io.regent.it.fixtures.Settings.merged;

import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Kdc;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.Settings;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/**
 * One broker with an authorizer and a listener for each way to log in. The user {@value #USER} can log in by all of
 * them, once a test has stored her SCRAM credentials.
 *
 * <p>One thread. {@link #close} stops it.
 */
final class SecuredBroker implements AutoCloseable {
    static final String USER = "alice";
    static final String PASSWORD = "secret-of-alice";
    static final String AUDIENCE = "brokers";
    static final String OAUTH_MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    private static final String ISSUER = "https://issuer.invalid";
    private static final String SESSION_MS = "3000";

    enum Listener {
        /** Requires a client certificate; also the listener between brokers. */
        MUTUAL("SSL"),
        /** PLAIN, SCRAM, and OAUTHBEARER with signed tokens. Sessions last three seconds. */
        LOGINS("SASL_SSL"),
        /** GSSAPI. Sessions last three seconds. */
        KERBEROS("SASL_SSL"),
        /** PLAIN, SCRAM, and OAUTHBEARER with unsigned tokens. Sessions do not end. */
        LASTING("SASL_SSL"),
        /** SCRAM and GSSAPI without TLS. Sessions do not end. */
        CLEAR("SASL_PLAINTEXT");

        private final String protocol;

        Listener(String protocol) {
            this.protocol = protocol;
        }
    }

    private final Certificates certificates;
    private final Kdc kdc;
    private final RsaJsonWebKey signingKey = RsaJwkGenerator.generateJwk(2048);
    private final Map<Listener, Integer> ports = new EnumMap<>(Listener.class);
    private final ItCluster cluster;

    SecuredBroker(Path directory, Kdc kdc, MixedLauncher launcher) throws Exception {
        this.certificates = new Certificates(directory);
        this.kdc = kdc;
        signingKey.setKeyId("key");
        Path keys = Files.writeString(directory.resolve("jwks.json"), new JsonWebKeySet(signingKey).toJson());
        launcher.jvmOptions(List.of(kdc.jvmOption()));
        cluster = ItCluster.startZooKeeperFor(1, settings(keys), launcher);
        try {
            Stream.of(Listener.values()).forEach(listener -> ports.put(listener, TestPorts.next()));
            ports.put(Listener.MUTUAL, cluster.portOf(1));
            cluster.configure(
                    1,
                    "listeners=" + joined(listener -> listener + "://" + address(listener)),
                    "listener.security.protocol.map=" + joined(listener -> listener + ":" + listener.protocol));
            cluster.connectWith(merged(certificates.identity("broker"), Map.of("security.protocol", "SSL")));
            cluster.restore();
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    private static String joined(Function<Listener, String> text) {
        return Stream.of(Listener.values()).map(text).collect(Collectors.joining(","));
    }

    private Map<String, String> settings(Path keys) throws IOException, KrbException {
        Map<String, String> passwords = Map.of(
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                "plain.sasl.jaas.config", Settings.PLAIN_MODULE + " user_" + USER + "=\"" + PASSWORD + "\";",
                "scram-sha-256.sasl.jaas.config", Settings.SCRAM_MODULE + ";",
                "scram-sha-512.sasl.jaas.config", Settings.SCRAM_MODULE + ";",
                "oauthbearer.sasl.jaas.config", OAUTH_MODULE + " unsecuredLoginStringClaim_sub=\"broker\";");
        Map<String, String> kerberos =
                Map.of("sasl.enabled.mechanisms", "GSSAPI", "gssapi.sasl.jaas.config", kdc.login("kafka/localhost"));
        Map<String, String> shortSessions = Map.of("connections.max.reauth.ms", SESSION_MS);
        Map<String, String> signedTokens = Map.of(
                "oauthbearer.sasl.server.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
                "sasl.oauthbearer.jwks.endpoint.url",
                keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer",
                ISSUER,
                "sasl.oauthbearer.expected.audience",
                AUDIENCE);
        Map<String, String> scramAndKerberos = Map.of(
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512,GSSAPI",
                "scram-sha-512.sasl.jaas.config",
                Settings.SCRAM_MODULE + ";");
        return merged(
                certificates.identity("broker"),
                Map.of(
                        "inter.broker.listener.name", Listener.MUTUAL.name(),
                        "listener.name.mutual.ssl.client.auth", "required",
                        "ssl.principal.mapping.rules", Certificates.USER_IS_COMMON_NAME,
                        "sasl.kerberos.service.name", "kafka",
                        "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                        "super.users", "User:broker",
                        "delegation.token.secret.key", "secret-of-the-tokens"),
                Settings.prefixed("listener.name.logins.", merged(passwords, signedTokens, shortSessions)),
                Settings.prefixed("listener.name.kerberos.", merged(kerberos, shortSessions)),
                Settings.prefixed("listener.name.lasting.", passwords),
                Settings.prefixed("listener.name.clear.", merged(kerberos, scramAndKerberos)));
    }

    /** Its clients are those of a super user. */
    ItCluster cluster() {
        return cluster;
    }

    Certificates certificates() {
        return certificates;
    }

    /** By name, as the broker's Kerberos principal has it. */
    String address(Listener listener) {
        return "localhost:" + ports.get(listener);
    }

    /** A token of {@value #USER}, signed by the key that the broker trusts. */
    String signedToken(String audience) throws JoseException {
        JwtClaims claims = new JwtClaims();
        claims.setSubject(USER);
        claims.setIssuer(ISSUER);
        claims.setAudience(audience);
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(claims.toJson());
        token.setKey(signingKey.getPrivateKey());
        token.setKeyIdHeaderValue(signingKey.getKeyId());
        token.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
        return token.getCompactSerialization();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
