package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Input that no request can carry, against a {@link ScriptedKafka}. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnfitInputTest {
    private final Set<ApiKeys> requests = ConcurrentHashMap.newKeySet();

    @AutoClose
    private ScriptedKafka kafka;

    private Clients regent;

    @BeforeEach
    void start() throws IOException {
        kafka = new ScriptedKafka(Map.of(), requests::add);
        regent = new Clients(kafka.address());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic create new --config cleanup.policy=TEXT",
                "group describe TEXT",
                "acl add --user TEXT --producer --topic t --execute",
                "group delete TEXT --execute",
                "quota set --user TEXT --producer-byte-rate 1MB --execute",
                "transaction describe TEXT"
            })
    void aStringThatNoRequestCanCarryIsRefusedWithItsCause(String words) {
        // The limit counts bytes, and each of these characters has two.
        Result result = regent.run(words.replace("TEXT", "\u00e4".repeat(16_384)) + " --timeout 1h");

        assertThat(result.exitsWith(1).out() + result.err()).contains("more than 32,767 bytes", "shorten it");
    }

    @Test
    void aClientIdThatNoRequestCanCarryIsRefusedWithItsCause(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), "client.id=" + "x".repeat(32_768));

        Result result = regent.run("feature list --command-config " + file);

        assertThat(result.exitsWith(1).err()).contains("client.id has more than 32,767 bytes");
    }

    @Test
    void theLongestStringThatFitsIsSent() {
        Result result = regent.run("topic create new --config cleanup.policy=" + "x".repeat(Short.MAX_VALUE));

        assertThat(result.out() + result.err()).doesNotContain("32,767");
        assertThat(requests).contains(ApiKeys.CREATE_TOPICS);
    }
}
