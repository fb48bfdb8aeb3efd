package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.KafkaLibraries;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts Apache Kafka's brokers in ZooKeeper mode from a directory of Kafka's jars.
 *
 * <p>Immutable; any thread. The ZooKeeper server is {@code regent zookeeper}.
 */
public final class KafkaLauncher implements NodeLauncher {
    private final KafkaLibraries libraries;
    private final List<String> jvm;
    private final NodeLauncher regent = new RegentLauncher();

    /**
     * @param home an unpacked Kafka distribution, or its {@code libs} directory
     * @throws CommandFailure when there is no Kafka with ZooKeeper mode
     */
    public KafkaLauncher(Path home) {
        this(home, BrokerJvm.SEVERAL_ON_ONE_MACHINE);
    }

    /**
     * @param jvm heap and collector of the brokers
     * @throws CommandFailure when there is no Kafka with ZooKeeper mode
     */
    public KafkaLauncher(Path home, List<String> jvm) {
        this.libraries = KafkaLibraries.in(home);
        this.jvm = List.copyOf(jvm);
        if (!libraries.knowsZooKeeper()) {
            throw new CommandFailure(
                    "Kafka " + version() + " in " + home + " does not support ZooKeeper mode; use Kafka 3.x");
        }
    }

    /** Kafka's version, from the name of its jar. */
    public String version() {
        return libraries.version();
    }

    @Override
    public String name() {
        return "Apache Kafka " + version() + " in ZooKeeper mode (" + libraries.directory() + ")";
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return regent.zooKeeperCommand(properties);
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        List<String> options = new ArrayList<>(jvm);
        // Kafka takes its login for ZooKeeper only from a JAAS file.
        ClusterFiles.jaasFileFor(properties)
                .ifPresent(file -> options.add("-Djava.security.auth.login.config=" + file));
        return libraries.command(
                options, "kafka.Kafka", properties.toAbsolutePath().toString());
    }

    /** The command that runs one of Kafka's tools, without its arguments. */
    public List<String> toolCommand(List<String> options, String mainClass) {
        return libraries.command(options, mainClass);
    }
}
