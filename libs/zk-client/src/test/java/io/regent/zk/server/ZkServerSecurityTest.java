package io.regent.zk.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZkServerSecurityTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "secureClientPort=1 | ssl.keyStore.location is not set",
                "secureClientPort=1,ssl.keyStore.location=none.jks | ssl.keyStore.location=none.jks: the file does not exist",
                "secureClientPort=1,ssl.keyStore.passwordPath=none | ssl.keyStore.passwordPath=none: the file cannot be read",
                "secureClientPort=1,ssl.clientAuth=required | ssl.clientAuth=required: it must be none, want or need",
                "secureClientPort=1,serverCnxnFactory=a.B | serverCnxnFactory=a.B: TLS needs",
                "sslQuorum=true | ssl.quorum.keyStore.location is not set",
                "authProvider.1=a.B | authProvider.1=a.B: there is no such class",
                "sessionRequireClientSASLAuth=true | the server knows no logins",
                "regent.sasl.jaas.config=Module | regent.sasl.jaas.config: the value must be one JAAS entry"
            })
    void aFaultNamesItsKey(String keys, String message) {
        assertThatThrownBy(() -> ZkServerSecurity.install(
                        Splitter.on(',').withKeyValueSeparator('=').split(keys)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aSettingStaysInForceUntilTheLastServerThatNeedsItHasStopped() {
        try (ZkServerSecurity first = ZkServerSecurity.install(Map.of("ssl.clientAuth", "want"))) {
            ZkServerSecurity.install(Map.of("ssl.clientAuth", "want")).close();

            assertThat(System.getProperty("zookeeper.ssl.clientAuth")).isEqualTo("want");
            assertThatThrownBy(() -> ZkServerSecurity.install(Map.of("ssl.clientAuth", "need")))
                    .hasMessageContaining("ssl.clientAuth: another ZooKeeper server in this JVM");
        }
        assertThat(System.getProperty("zookeeper.ssl.clientAuth")).isNull();
    }
}
