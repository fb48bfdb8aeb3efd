package io.regent.lab.drill.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterUnderTestTest {
    private static final BrokerAddress VICTIM = new BrokerAddress(2, "127.0.0.1", 9093);

    @Test
    void aCommandGetsItsPlaceholdersAndItsEnvironment(@TempDir Path directory) throws IOException {
        Path output = directory.resolve("output");
        String command =
                "echo {id} {host} {port} $REGENT_BROKER_ID $REGENT_BROKER_HOST $REGENT_BROKER_PORT > " + output;
        new ExternalCluster("h:1", command, null, null, ClientSettings.NONE).kill(VICTIM);
        assertThat(Files.readString(output)).isEqualToIgnoringNewLines("2 127.0.0.1 9093 2 127.0.0.1 9093");
    }

    @Test
    void aCommandThatFailsIsReportedWithItsOutput() {
        ExternalCluster cluster =
                new ExternalCluster("h:1", "echo no such broker; exit 3", null, null, ClientSettings.NONE);
        assertThatThrownBy(() -> cluster.kill(VICTIM))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("--kill-command exited with code 3: no such broker");
    }

    @Test
    void aHostNameWithCharactersOfTheShellIsRefused() {
        BrokerAddress evil = new BrokerAddress(2, "h; rm -rf x", 9093);
        assertThatThrownBy(() -> ExternalCluster.filled("kill {host}", evil)).isInstanceOf(CommandFailure.class);
    }

    @Test
    void withoutARestartCommandNothingIsRestarted() {
        assertThat(new ExternalCluster("h:1", "true", null, null, ClientSettings.NONE).canRestart())
                .isFalse();
        assertThat(new ExternalCluster("h:1", "true", "true", null, ClientSettings.NONE).canRestart())
                .isTrue();
    }
}
