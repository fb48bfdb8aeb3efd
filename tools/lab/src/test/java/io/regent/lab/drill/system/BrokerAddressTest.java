package io.regent.lab.drill.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import org.junit.jupiter.api.Test;

class BrokerAddressTest {
    @Test
    void aBootstrapAddressNeedsHostAndPort() {
        assertThat(BrokerAddress.parse("--bootstrap-server", "::1:9092")).isEqualTo(new BrokerAddress(-1, "::1", 9092));
        assertThatThrownBy(() -> BrokerAddress.parse("--bootstrap-server", "localhost"))
                .isInstanceOf(CommandFailure.class);
        assertThatThrownBy(() -> BrokerAddress.parse("--bootstrap-server", "localhost:x"))
                .isInstanceOf(CommandFailure.class);
    }
}
