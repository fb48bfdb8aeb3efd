package io.regent.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Prepares the scripts that use kafkajs. A test that needs one is skipped if npm cannot download kafkajs. */
final class KafkaJs {
    private KafkaJs() {}

    /** Returns a copy of the script, in a place where it finds kafkajs. */
    static Path install(String script) throws IOException, InterruptedException {
        return Files.copy(
                Path.of("src", "test", "resources", script),
                modules(script).resolve(script),
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns a directory whose {@code node_modules} has kafkajs. */
    static Path modules(String script) throws IOException, InterruptedException {
        Programs.require("node");
        Programs.require("npm");
        // One for each script: two JVMs run tests side by side.
        Path modules = Files.createDirectories(Path.of("target", "node", script));
        PeerProcess.Result installed = PeerProcess.run(
                List.of(
                        "npm",
                        "install",
                        "--silent",
                        "--prefer-offline",
                        "--no-audit",
                        "--prefix",
                        modules.toString(),
                        "kafkajs@2.2.4"),
                "");
        assumeTrue(installed.exitCode() == 0, "kafkajs cannot be installed: " + installed.output());
        return modules;
    }
}
