package io.regent.admin.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SecretKeysTest {
    @Test
    void aKnownKeyIsSecretByItsTypeAndAnotherByItsName() {
        assertThat(List.of("listener.name.a.plain.sasl.jaas.config", "ssl.keystore.key", "reporter.api.key"))
                .allMatch(SecretKeys::isSecret);
        assertThat(List.of("password.encoder.iterations", "reporter.host")).noneMatch(SecretKeys::isSecret);
    }

    @Test
    void aRefusalLosesTheWordsOfASecretAndKeepsTheNamesOfKeys() {
        assertThat(SecretKeys.redact(
                        "No value for 'open-sesame' in ssl.key.password",
                        List.of("Module required password open-sesame!;")))
                .isEqualTo("No value for '(hidden)' in ssl.key.password");
    }
}
