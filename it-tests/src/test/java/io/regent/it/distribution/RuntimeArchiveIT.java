package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.common.Home;
import io.regent.it.fixtures.BuiltPackage;
import io.regent.it.fixtures.ItCluster;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The archive for Linux, which {@code bin/release} makes with {@code dist/add-java}, needs no installed Java. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class RuntimeArchiveIT {
    @TempDir
    private static Path directory;

    private static UnpackedPackage installed;

    @BeforeAll
    static void buildAndUnpack() throws Exception {
        Path jdk = Path.of(System.getProperty("java.home"));
        assumeTrue(Files.exists(jdk.resolve("legal/java.base/LICENSE")), "The archive is made from a portable JDK.");
        Path log = directory.resolve("build.log");
        Process build = new ProcessBuilder(
                        Home.directory().resolve("dist/add-java").toString(),
                        jdk.toString(),
                        BuiltPackage.tarball().toString(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(build.waitFor()).as(Files.readString(log)).isZero();
        installed = UnpackedPackage.withoutJava(BuiltPackage.tarballIn(directory), directory, "with java");
    }

    @Test
    void noLinkLeadsOutOfIt() throws IOException {
        try (Stream<Path> files = Files.walk(installed.home())) {
            assertThat(files).allSatisfy(file -> assertThat(file.toRealPath()).startsWith(installed.home()));
        }
    }

    @Test
    void itsLicencesAndSbomIncludeTheRuntime() throws IOException {
        Path home = installed.home();
        assertThat(home.resolve("runtime/legal/java.base/LICENSE")).isNotEmptyFile();
        assertThat(home.resolve("THIRD-PARTY-LICENSES")).content().contains("runtime/legal");
        assertThat(new ObjectMapper()
                        .readTree(home.resolve("sbom.cdx.json").toFile())
                        .findValuesAsText("name"))
                .contains("openjdk", "kafka-clients");
    }

    @Test
    void itsBrokerRunsOnItsOwnJavaAndAcceptsEveryCodec() throws Exception {
        String address = "127.0.0.1:" + TestPorts.next();
        Path log = directory.resolve("broker.log");
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            List<String> command = List.of(
                    installed.home().resolve("bin/regent").toString(),
                    "broker",
                    "--override=listeners=PLAINTEXT://" + address,
                    "--override=zookeeper.connect=" + zooKeeper.getConnectString(),
                    "--override=log.dirs=" + directory.resolve("data"));
            Process broker = installed.process(command, log).start();
            try {
                Awaitility.await()
                        .atMost(ItCluster.TIMEOUT)
                        .until(() -> Files.readString(log).contains("serves on"));

                assertThat(broker.info().command()).contains(installed.home().toRealPath() + "/runtime/bin/java");
                for (CompressionType codec : CompressionType.values()) {
                    assertThat(produce(address, codec))
                            .as("the offset of " + codec)
                            .isEqualTo(codec.id);
                }
            } finally {
                broker.destroyForcibly().waitFor();
                // Shown if the test has failed.
                System.out.println(Files.readString(log));
            }
        }
    }

    private static long produce(String address, CompressionType codec) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "compression.type", codec.name);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", 0, "key", "value"))
                    .get()
                    .offset();
        }
    }
}
