package io.regent.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginLoaderTest {
    @ParameterizedTest
    @CsvSource({
        "com/example/Handler org/apache/kafka/common/network/Access, true",
        "com/example/Handler org/apache/kafka/common/KafkaException, false",
        "org/apache/kafka/tools/Tool, false",
        "com/example/Handler, false"
    })
    void aPluginWithOwnClassesInAndOutsideKafkasPackagesWouldBeSplit(String classes, boolean split, @TempDir Path dir)
            throws IOException {
        Path file = dir.resolve("plugin.jar");
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(file))) {
            for (String name : classes.split(" ", -1)) {
                jar.putNextEntry(new ZipEntry(name + ".class"));
            }
        }

        assertThat(PluginLoader.wouldBeSplit(file)).isEqualTo(split);
    }

    @ParameterizedTest
    @CsvSource({
        "com/google/common/base/Splitter.class, true",
        "com/example/Reporter.class, false",
        "org/slf4j/Logger.class, false",
        "module-info.class, false"
    })
    void onlyAnotherCopyOfAnUnsharedLibraryCollides(String file, boolean collides, @TempDir Path dir)
            throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(dir.resolve("plugin.jar")))) {
            jar.putNextEntry(new ZipEntry(file));
        }
        Files.writeString(dir.resolve("broken.jar"), "no jar");
        ClassPath plugins = ClassPath.parse(dir + "/absent/*::" + dir + ":" + dir + "/*");

        assertThat(PluginLoader.collide(plugins, ClassPath.parse(System.getProperty("java.class.path"))))
                .isEqualTo(collides);
    }
}
