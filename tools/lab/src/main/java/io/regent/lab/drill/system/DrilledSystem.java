package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.lab.node.KRaftLauncher;
import io.regent.lab.node.KafkaJars;
import io.regent.lab.node.KafkaLauncher;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.RegentLauncher;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A system that a drill can start a cluster of: Regent or Apache Kafka.
 *
 * <p>Immutable; any thread.
 */
public sealed interface DrilledSystem {
    /** The name in tables. */
    String name();

    /**
     * Starts a cluster and waits until all brokers serve.
     *
     * @param progress receives lines for the user
     * @throws CommandFailure when it does not start; nothing is left behind
     */
    OwnCluster start(ClusterShape shape, Consumer<String> progress);

    /** This system with Kafka 4's logging at level INFO, which is Regent's level and that of Kafka's distribution. */
    default DrilledSystem withLogging() {
        return this instanceof Quorum quorum
                ? new Quorum(name(), quorum.launcher().withLogging())
                : this;
    }

    /** This system with both compilers of the JVM, as in production. */
    default DrilledSystem withBothCompilers() {
        return switch (this) {
            case OnZooKeeper system -> new OnZooKeeper(name(), new BothCompilers(system.launcher()));
            case Quorum system -> new Quorum(name(), system.launcher().withBothCompilers());
        };
    }

    static DrilledSystem regent() {
        return new OnZooKeeper("Regent", new RegentLauncher());
    }

    /**
     * Apache Kafka.
     *
     * @param home a Kafka distribution, or null to download one with Maven
     * @param option the option with which the user gives {@code home}
     * @param out where to announce the download
     * @throws CommandFailure when there is no Kafka with this mode
     */
    static DrilledSystem kafka(KafkaMode mode, Path home, String option, PrintWriter out) {
        return switch (mode) {
            case zookeeper -> {
                KafkaLauncher launcher = new KafkaLauncher(home == null ? KafkaJars.fetched(out) : home);
                yield new OnZooKeeper("Kafka " + launcher.version() + " ZooKeeper", launcher);
            }
            case kraft -> {
                KRaftLauncher launcher =
                        new KRaftLauncher(home == null ? KafkaJars.fetched(KafkaJars.Line.NEWEST, option, out) : home);
                yield new Quorum("Kafka " + launcher.version() + " KRaft", launcher);
            }
        };
    }

    /** Brokers with a ZooKeeper. */
    record OnZooKeeper(String name, NodeLauncher launcher) implements DrilledSystem {
        @Override
        public OwnCluster start(ClusterShape shape, Consumer<String> progress) {
            progress.accept(
                    "Starting " + (shape.zooKeepers() == 1 ? "ZooKeeper" : shape.zooKeepers() + " ZooKeeper servers")
                            + " and " + Units.count(shape.brokers(), "broker") + " of " + launcher.name());
            return OwnCluster.start(launcher, shape);
        }
    }

    /** Nodes in KRaft mode, each broker and controller. */
    record Quorum(String name, KRaftLauncher launcher) implements DrilledSystem {
        @Override
        public OwnCluster start(ClusterShape shape, Consumer<String> progress) {
            if (shape.logDirs() > 1) {
                throw new CommandFailure("a drill in KRaft mode supports only one log directory per broker");
            }
            progress.accept("Starting " + Units.count(shape.brokers(), "broker") + " of " + launcher.name()
                    + (shape.voters() == shape.brokers()
                            ? ", each also a controller"
                            : ", " + shape.voters() + " of them also controllers"));
            return OwnCluster.startQuorum(launcher, shape);
        }
    }
}
