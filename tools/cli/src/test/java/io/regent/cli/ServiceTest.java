package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceTest {
    private static final Service SERVICE = new Service(true);
    private static final Service BY_HAND = new Service(false);

    @Test
    void onlyAServiceReportsAnInvalidFileAsFinal() {
        Map<String, String> file = Map.of("zookeeper.connect", "127.0.0.1:2181", "num.io.threads", "many");

        assertThatThrownBy(() -> SERVICE.parse(() -> BrokerConfig.fromMap(file)))
                .isInstanceOf(Service.InvalidFile.class)
                .hasMessageContaining("num.io.threads");
        assertThatThrownBy(() -> BY_HAND.parse(() -> BrokerConfig.fromMap(file)))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void aFailedConfigProviderIsNotFinal(@TempDir Path directory) {
        Map<String, String> file = Map.of(
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName(),
                "zookeeper.connect",
                "${file:" + directory.resolve("not-mounted-yet") + ":servers}");

        assertThatThrownBy(() -> SERVICE.parse(() -> BrokerConfig.fromMap(file)))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void anUnknownHostIsNotFinal() {
        CommandFailure failure =
                new CommandFailure("invalid ZooKeeper configuration", new UnknownHostException("host1"));

        assertThatThrownBy(() -> SERVICE.parse(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @Test
    void onlyAServiceObjectsToTemporaryDirectories() {
        List<Path> directories = Stream.of("/tmp/kafka-logs", "/var/lib/../tmp/logs", "/tmp2/logs", "/data/tmp")
                .map(Path::of)
                .toList();

        assertThat(SERVICE.temporary(directories)).isEqualTo(directories.subList(0, 2));
        assertThat(BY_HAND.temporary(directories)).isEmpty();
    }
}
