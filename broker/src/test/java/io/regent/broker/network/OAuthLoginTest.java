package io.regent.broker.network;

import static io.regent.broker.network.SecuredServer.PREFIX;
import static io.regent.broker.network.SecuredServer.jaasKey;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class OAuthLoginTest {
    private static final String MODULE = OAuthBearerLoginModule.class.getName() + " required";
    private static final String WARNING = "accepts unsigned OAUTHBEARER tokens";

    @TempDir
    Path directory;

    private final Map<String, String> keys =
            new HashMap<>(Map.of("sasl.enabled.mechanisms", "OAUTHBEARER", jaasKey("OAUTHBEARER"), MODULE + ";"));

    private static Map<String, String> unsignedLogin() {
        return Map.of(
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.jaas.config",
                MODULE + " unsecuredLoginStringClaim_sub=\"alice\";");
    }

    @Test
    void theDefaultValidatorAcceptsUnsignedTokensAndIsWarnedOf() throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys)) {
            assertThat(server.requestOf(unsignedLogin()).context().principal).hasToString("User:alice");
            assertThat(log.containing(WARNING))
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains(PREFIX + "oauthbearer.sasl.server.callback.handler.class");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"issuer", "audience"})
    void aListenerWithTheProvidersKeysNeedsAnIssuerAndAnAudience(String claim) {
        keys.putAll(Map.of(
                "zookeeper.connect", "127.0.0.1:1",
                "listeners", "PLAINTEXT://127.0.0.1:1,SASL_PLAINTEXT://127.0.0.1:2",
                "sasl.oauthbearer.jwks.endpoint.url", directory.toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "provider",
                "sasl.oauthbearer.expected.audience", "kafka"));
        BrokerConfig.fromMap(keys);

        keys.remove("sasl.oauthbearer.expected." + claim);
        assertThatThrownBy(() -> BrokerConfig.fromMap(keys)).hasMessageContaining("sasl.oauthbearer.expected." + claim);

        keys.put("sasl.enabled.mechanisms", "PLAIN");
        BrokerConfig.fromMap(keys);
    }

    @ParameterizedTest
    @ValueSource(strings = {PREFIX + "oauthbearer.", ""})
    void onlyATokenWithTheProvidersSignatureIssuerAndAudienceLogsIn(String prefixOfValidator) throws Exception {
        KeyPair provider = newKey();
        keys.put(
                prefixOfValidator + "sasl.server.callback.handler.class",
                OAuthBearerValidatorCallbackHandler.class.getName());
        keys.put(PREFIX + "sasl.oauthbearer.jwks.endpoint.url", urlOfKeys(provider));
        keys.put(PREFIX + "oauthbearer.sasl.oauthbearer.expected.issuer", "provider");
        keys.put("sasl.oauthbearer.expected.audience", "kafka");
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_SSL, keys)) {
            assertThat(server.requestOf(loginWith(token(provider, "provider", "kafka")))
                            .context()
                            .principal)
                    .hasToString("User:alice");

            for (String token : List.of(
                    token(newKey(), "provider", "kafka"),
                    token(provider, "another", "kafka"),
                    token(provider, "provider", "another"))) {
                assertThatThrownBy(() -> server.connect(loginWith(token)))
                        .isInstanceOf(SaslAuthenticationException.class)
                        .hasMessageContaining("invalid_token");
                assertThat(log.containing(token.substring(token.lastIndexOf('.'))))
                        .isEmpty();
            }
            assertThatThrownBy(() -> server.connect(unsignedLogin())).isInstanceOf(SaslAuthenticationException.class);
            assertThat(log.containing("Refusing an OAUTHBEARER token").getFirst())
                    .contains("invalid signature");
            assertThat(log.containing("OAUTHBEARER tokens")).isEmpty();
        }
    }

    @Test
    void anEmptyAudienceAdmitsOnlyTokensWithoutOneAndAnEmptyIssuerIsRefused() throws Exception {
        KeyPair provider = newKey();
        keys.putAll(Map.of(
                "zookeeper.connect", "127.0.0.1:1",
                "sasl.oauthbearer.jwks.endpoint.url", urlOfKeys(provider),
                "sasl.oauthbearer.expected.issuer", "provider",
                "sasl.oauthbearer.expected.audience", ""));
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys)) {
            assertThat(server.requestOf(loginWith(token(provider, "\"iss\":\"provider\"")))
                            .context()
                            .principal)
                    .hasToString("User:alice");
            assertThatThrownBy(() -> server.connect(loginWith(token(provider, "provider", "another"))))
                    .isInstanceOf(SaslAuthenticationException.class);
        }

        keys.put("listeners", "PLAINTEXT://127.0.0.1:1,SASL_PLAINTEXT://127.0.0.1:2");
        BrokerConfig.fromMap(keys);
        keys.put("sasl.oauthbearer.expected.issuer", "");
        assertThatThrownBy(() -> BrokerConfig.fromMap(keys)).hasMessageContaining("sasl.oauthbearer.expected.issuer");
    }

    private String urlOfKeys(KeyPair provider) throws IOException {
        RSAPublicKey key = (RSAPublicKey) provider.getPublic();
        String keySet = "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"1\",\"alg\":\"RS256\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                .formatted(
                        base64(key.getModulus().toByteArray()),
                        base64(key.getPublicExponent().toByteArray()));
        return Files.writeString(directory.resolve("keys.json"), keySet).toUri().toString();
    }

    private Map<String, String> loginWith(String token) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "token", ".jwt"), token);
        return Map.of(
                "sasl.mechanism",
                "OAUTHBEARER",
                // The client caches its logins by their entries.
                "sasl.jaas.config",
                MODULE + " name=\"" + file.getFileName() + "\";",
                "sasl.login.callback.handler.class",
                OAuthBearerLoginCallbackHandler.class.getName(),
                "sasl.oauthbearer.token.endpoint.url",
                file.toUri().toString());
    }

    private static KeyPair newKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    private static String token(KeyPair signer, String issuer, String audience) throws Exception {
        return token(signer, "\"iss\":\"%s\",\"aud\":\"%s\"".formatted(issuer, audience));
    }

    private static String token(KeyPair signer, String furtherClaims) throws Exception {
        long now = Instant.now().getEpochSecond();
        String claims = "{\"sub\":\"alice\",%s,\"iat\":%d,\"exp\":%d}".formatted(furtherClaims, now, now + 3600);
        String signed =
                base64("{\"alg\":\"RS256\",\"kid\":\"1\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(signer.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + base64(signature.sign());
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
