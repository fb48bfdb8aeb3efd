package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.plugin.ClassPath;
import io.regent.local.node.KafkaLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignJarsTest {
    private static final String BROKER = "kafka/server/KafkaConfig.class";
    private static final String CLIENT = "org/apache/kafka/common/config/ConfigDef.class";

    @TempDir
    private Path directory;

    @Test
    void anotherKafkaOnTheClassPathIsFoundButNeitherTheSameOneNorAPlugin() throws IOException {
        jar("libs/kafka_2.13-4.4.0.jar", BROKER);
        jar("libs/kafka-clients-4.4.0.jar", CLIENT);
        jar("plugins/kafka-clients-4.4.0.jar", CLIENT);
        jar("plugins/kafka-oauth-server-0.15.0.jar", "io/strimzi/Handler.class");
        Path old = jar("plugins/kafka_2.13-3.9.2.jar", BROKER);
        Path bundle = jar("plugins/reporter-all.jar", CLIENT);

        assertThat(ForeignJars.find(KafkaLibraries.in(directory), ClassPath.parse(directory.resolve("plugins") + "/*")))
                .containsExactlyInAnyOrder(old, bundle);
    }

    @Test
    void aKafkaThatWasUnpackedOverAnotherIsRefusedWithoutRunningIt() throws IOException {
        jar("libs/kafka_2.13-4.4.0.jar", BROKER);
        jar("libs/kafka_2.13-3.9.2.jar", BROKER);
        StepReport report = new StepReport();

        new InstalledKafka(directory).check("", 1, new Snapshot(List.of()), report);

        assertThat(report.hasErrors()).isTrue();
        assertThat(report.subjects()).containsOnlyKeys("kafka-mixed");
        assertThat(report.subjects().get("kafka-mixed"))
                .singleElement()
                .asString()
                .contains("3.9.2", "4.4.0");
    }

    private Path jar(String name, String file) throws IOException {
        Path path = directory.resolve(name);
        Files.createDirectories(path.getParent());
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(path))) {
            jar.putNextEntry(new ZipEntry(file));
        }
        return path;
    }
}
