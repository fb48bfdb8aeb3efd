package io.regent.broker.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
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

    private static Optional<String> exposure(String address, Map<String, String> more) {
        Map<String, String> keys = new HashMap<>(more);
        keys.put("zookeeper.connect", "localhost:2181");
        keys.put("regent.admin.listener", address);
        BrokerConfig config = BrokerConfig.fromMap(keys);
        return AdminListener.exposure(config, config.adminListener().orElseThrow());
    }

    @Test
    void aBrokerWithAnAuthorizerWarnsOfAnOpenEndpointBeyondLoopback() {
        assertThat(exposure("0.0.0.0:9600", Map.of(AUTHORIZER, ACLS)).orElseThrow())
                .contains("regent.admin.listener=0.0.0.0:9600", USERS);
        assertThat(exposure("127.0.0.1:9600", Map.of(AUTHORIZER, ACLS))).isEmpty();
        assertThat(exposure("0.0.0.0:9600", Map.of())).isEmpty();
    }

    @Test
    void aLoginBeyondLoopbackWarnsUnlessItHasTls() {
        assertThat(exposure("0.0.0.0:9600", Map.of(USERS, "a:b")).orElseThrow()).contains("regent.admin.ssl.enable");
        assertThat(exposure("0.0.0.0:9600", Map.of(AUTHORIZER, ACLS, USERS, "a:b", "regent.admin.ssl.enable", "true")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hunter2", ":hunter2", "a:hunter2,b:", "a:hunter2,"})
    void aUserWithoutNameOrPasswordIsRefusedWithoutShowingTheValue(String users) {
        assertThatThrownBy(() -> exposure("127.0.0.1:9600", Map.of(USERS, users)))
                .hasMessageContainingAll(USERS, "name:password")
                .hasMessageNotContaining("hunter2");
    }
}
