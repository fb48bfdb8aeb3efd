package io.regent.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.HealthFinding;
import org.junit.jupiter.api.Test;

class DownServersTest {
    @Test
    void aWarningIdentifiesItsServerByTheAddressOrElseByThePosition() {
        HealthFinding named = DownServers.warning(2, 3, "host2:2181");
        HealthFinding unnamed = DownServers.withoutAddress(named);

        assertThat(DownServers.isAbout(named, 1, "host2:2181")).isTrue();
        assertThat(DownServers.isAbout(named, 2, "host1:2181")).isFalse();
        assertThat(DownServers.isAbout(unnamed, 2, "host2:2181")).isTrue();
        assertThat(DownServers.isAbout(unnamed, 1, "host1:2181")).isFalse();
        assertThat(DownServers.isAbout(new HealthFinding.Kind("sample", "{}").of(2), 2, "host2:2181"))
                .isFalse();
    }
}
