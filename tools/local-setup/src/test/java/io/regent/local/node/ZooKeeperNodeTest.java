package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperProbe;
import io.regent.local.FreePorts;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperNodeTest {
    @TempDir
    private Path directory;

    @Test
    void aKeyThatShouldBeANumberIsNamed() throws IOException {
        Map<String, String> properties = properties();
        properties.put("clientPort", "many");
        assertFails(properties, "clientPort is not a number: many");
    }

    @Test
    void aMissingPortOrDataDirectoryIsNamed() throws IOException {
        Map<String, String> withoutPort = properties();
        withoutPort.remove("clientPort");
        assertFails(withoutPort, "clientPort");
        Map<String, String> withoutData = properties();
        withoutData.remove("dataDir");
        assertFails(withoutData, "dataDir");
    }

    @Test
    void aPortWithoutAServerDoesNotServe() throws Exception {
        assertThat(ZooKeeperProbe.serves("127.0.0.1", FreePorts.free(1).get(0), 200, ZkSecurity.NONE))
                .isFalse();
    }

    private Map<String, String> properties() {
        return new HashMap<>(Map.of("clientPort", "1", "dataDir", directory.toString()));
    }

    private void assertFails(Map<String, String> properties, String reason) throws IOException {
        ZooKeeperNode node = new ZooKeeperNode(
                new ZooKeeperConfig(Files.writeString(directory.resolve("empty.properties"), ""), properties), line -> {
                    throw new AssertionError("it must not serve");
                });
        assertThatThrownBy(node::run).isInstanceOf(CommandFailure.class).hasMessageContaining(reason);
    }
}
