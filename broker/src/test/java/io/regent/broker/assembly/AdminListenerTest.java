package io.regent.broker.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.insight.AdminEndpoint.Protection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdminListenerTest {
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String ACLS = "kafka.security.authorizer.AclAuthorizer";
    private static final String USERS = "regent.admin.users";

    private static Protection protection(String address, Map<String, String> more) {
        Map<String, String> keys = new HashMap<>(more);
        keys.put("zookeeper.connect", "localhost:2181");
        keys.put("regent.admin.listener", address);
        return AdminListener.protection(BrokerConfig.fromMap(keys), Optional.empty());
    }

    @Test
    void anEndpointHidesNamesOnlyWithAnAuthorizerAndNoLoginBeyondLoopback() {
        assertThat(protection("0.0.0.0:9600", Map.of(AUTHORIZER, ACLS)).hidesNames())
                .isTrue();
        assertThat(protection("127.0.0.1:9600", Map.of(AUTHORIZER, ACLS)).hidesNames())
                .isFalse();
        assertThat(protection("0.0.0.0:9600", Map.of(AUTHORIZER, ACLS, USERS, "a:b"))
                        .hidesNames())
                .isFalse();
        assertThat(protection("0.0.0.0:9600", Map.of()).hidesNames()).isFalse();
    }

    @Test
    void aLoginBeyondLoopbackWarnsUnlessItHasTls() {
        Protection plain = protection("0.0.0.0:9600", Map.of(USERS, "a:b"));
        Protection withTls = new Protection(Optional.of(() -> null), plain.users(), false, false);

        assertThat(AdminListener.exposure(plain).orElseThrow()).contains("regent.admin.ssl.enable");
        assertThat(AdminListener.exposure(withTls)).isEmpty();
        assertThat(AdminListener.exposure(protection("127.0.0.1:9600", Map.of(USERS, "a:b"))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hunter2", ":hunter2", "a:hunter2,b:", "a:hunter2,"})
    void aUserWithoutNameOrPasswordIsRefusedWithoutShowingTheValue(String users) {
        assertThatThrownBy(() -> protection("127.0.0.1:9600", Map.of(USERS, users)))
                .hasMessageContainingAll(USERS, "name:password")
                .hasMessageNotContaining("hunter2");
    }
}
