package io.regent.it.host;

import io.regent.cli.HostedBroker;
import io.regent.local.node.RegentLauncher;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command line of a host. Nodes with equal ones can use the same JVM.
 *
 * @param jvm the program {@code java} and its options
 */
record HostCommand(List<String> jvm, Class<? extends HostedNode> kind) {

    /** Only the usual brokers of Kafka in ZooKeeper mode have this option. */
    private static final String KAFKAS_LOGGING = "-Dlog4j.configuration=";

    /**
     * Returns the host that can replace a node's command. It is empty for a node with anything of its own on the
     * command line, such as an agent, a JAAS file or a limit.
     */
    static Optional<HostCommand> replacing(List<String> command) {
        Path properties = Path.of(command.getLast());
        RegentLauncher usual = new RegentLauncher();
        if (command.equals(usual.brokerCommand(properties))) {
            return Optional.of(new HostCommand(regentsJvm(command), HostedBroker.class));
        }
        if (command.equals(usual.zooKeeperCommand(properties))) {
            return Optional.of(new HostCommand(regentsJvm(command), HostedZooKeeper.class));
        }
        return isUsualKafka(command)
                ? Optional.of(new HostCommand(command.subList(0, command.indexOf("kafka.Kafka")), HostedKafka.class))
                : Optional.empty();
    }

    private static List<String> regentsJvm(List<String> command) {
        return command.subList(0, command.indexOf("io.regent.cli.Main")).stream()
                .filter(option -> !option.startsWith("-Dregent.log.dir="))
                .toList();
    }

    private static boolean isUsualKafka(List<String> command) {
        if (!command.contains("kafka.Kafka")) {
            return false;
        }
        List<String> special = command.subList(1, command.indexOf("-cp")).stream()
                .filter(option -> !option.startsWith("-X") || option.startsWith("-XX:AOTMode=record"))
                .toList();
        return special.size() == 1 && special.getFirst().startsWith(KAFKAS_LOGGING);
    }

    List<String> words() {
        List<String> words = new ArrayList<>(jvm);
        // The tests' classes come last, so that the archive of the others still fits.
        int classPath = words.indexOf("-cp") + 1;
        Path testClasses = Path.of(URI.create(
                kind.getProtectionDomain().getCodeSource().getLocation().toString()));
        words.set(classPath, words.get(classPath) + File.pathSeparator + testClasses);
        words.addAll(List.of(NodeHost.class.getName(), kind.getName()));
        return words;
    }
}
