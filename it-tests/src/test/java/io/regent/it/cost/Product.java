package io.regent.it.cost;

import io.regent.admin.common.Home;
import io.regent.it.fixtures.PeerProcess;
import io.regent.lab.paired.Servers;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.KafkaLibraries;
import io.regent.local.node.RegentJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A system that can be measured. Its broker has the JVM options of its own scripts, and logs at level INFO. */
enum Product {
    /** This build. */
    REGENT,
    /** Another build of Regent. */
    OTHER,
    /** Apache Kafka 3.9 in ZooKeeper mode. */
    KAFKA,
    /** Apache Kafka 4 in KRaft mode, with its controller in the same process. */
    KRAFT;

    static final String KRAFT_PEER = "kafka-4";

    /** What {@code bin/regent} adds to {@code conf/broker.jvm}. */
    private static final List<String> OF_REGENTS_SCRIPT = List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dio.netty.jfr.enabled=false",
            "-XX:+UseCompactObjectHeaders");

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<String> brokerCommand(Path properties, Options options) throws IOException {
        List<String> command = new ArrayList<>(
                switch (this) {
                    case REGENT ->
                        regent(
                                System.getProperty(RegentJvm.CLASS_PATH, System.getProperty("java.class.path")),
                                properties);
                    case OTHER -> regent(jarsOf(options.other().orElseThrow()) + "/*", properties);
                    case KAFKA -> {
                        Path logging = PeerProcess.testClasses().resolve("kafka-log4j.properties");
                        yield kafka("kafka-3.9", "-Dlog4j.configuration=" + logging.toUri(), properties);
                    }
                    case KRAFT -> kafka(KRAFT_PEER, "-Dlog4j2.level=INFO", properties);
                });
        command.add(1, Servers.JVM_OPTION);
        return command;
    }

    /** The options of the tests' usual nodes are left out, because they check invariants and limit the compilers. */
    private static List<String> regent(String classPath, Path properties) {
        List<String> jvm = new ArrayList<>(BrokerJvm.regentsOwn());
        jvm.addAll(OF_REGENTS_SCRIPT);
        jvm.add("-XX:+DebugNonSafepoints");
        jvm.add("-Dregent.no.warm.up=true");
        jvm.add("-Dregent.home=" + Home.directory());
        jvm.add("-Dregent.log.dir=" + properties.resolveSibling("logs"));
        return RegentJvm.plainCommand(jvm, "-cp", classPath, Home.MAIN_CLASS, "broker", properties.toString());
    }

    private static List<String> kafka(String peer, String logging, Path properties) {
        List<String> jvm = new ArrayList<>(BrokerJvm.KAFKAS_OWN);
        jvm.add(logging);
        return KafkaLibraries.in(PeerProcess.libraries(peer)).command(jvm, "kafka.Kafka", properties.toString());
    }

    /** The directory with the jars of a package, or of a clone in which {@code bin/regent} has run. */
    private static String jarsOf(Path home) throws IOException {
        Path built = home.resolve("tools/cli/target/regent.built");
        return Files.exists(built) ? Files.readString(built).strip() : home + "/lib";
    }
}
