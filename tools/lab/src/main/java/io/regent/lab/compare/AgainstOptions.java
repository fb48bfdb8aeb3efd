package io.regent.lab.compare;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.cli.common.CommandConfigOption;
import io.regent.lab.drill.fault.FailureRules;
import io.regent.lab.drill.load.DrillClients;
import io.regent.lab.drill.system.ExternalCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that add the user's cluster to the comparison. Filled by the command line; one thread. */
final class AgainstOptions {
    @Option(
            names = "--against",
            paramLabel = "HOST:PORT,...",
            description =
                    "Add this existing cluster to the comparison. It is only read unless --kill-command is given.")
    private String bootstrap;

    @Option(
            names = "--kill-command",
            paramLabel = "CMD",
            description = "Shell command that kills a broker of that cluster; {id}, {host} and {port} are substituted.")
    private String killCommand;

    @Option(
            names = "--restart-command",
            paramLabel = "CMD",
            description = "Shell command that restarts a killed broker of that cluster.")
    private String restartCommand;

    @Option(
            names = "--zookeeper",
            paramLabel = "HOST:PORT,...",
            description = "ZooKeeper of that cluster, if any. Used to read the controller epoch.")
    private String zooKeeper;

    @Mixin
    private CommandConfigOption commandConfig;

    /**
     * The trial of the user's cluster, with the scenarios that it supports; empty without such a cluster.
     *
     * @throws CommandFailure when the options conflict, or the cluster does not respond or is unsuitable
     */
    Optional<SystemTrial> trial(List<Scenario> wanted, int rounds) {
        if (bootstrap == null) {
            if (killCommand != null || restartCommand != null || zooKeeper != null) {
                throw new CommandFailure("--kill-command, --restart-command and --zookeeper require --against");
            }
            if (commandConfig.isGiven()) {
                throw new CommandFailure(
                        "--command-config requires --against; for secured temporary clusters use --secure");
            }
            return Optional.empty();
        }
        if ((killCommand == null) != (restartCommand == null)) {
            throw new CommandFailure("--kill-command and --restart-command must be used together");
        }
        ExternalCluster cluster = new ExternalCluster(
                bootstrap,
                killCommand,
                restartCommand,
                zooKeeper,
                commandConfig.read().orElse(ClientSettings.NONE));
        StoredMetadata metadata = MetadataReader.read(cluster, Optional.empty());
        if (zooKeeper != null && (metadata.isKRaft() || !metadata.controller().exists())) {
            throw new CommandFailure("--zookeeper " + zooKeeper + " has no controller of " + cluster.description());
        }
        List<Scenario> scenarios = killCommand == null ? List.of() : kills(wanted, metadata);
        return Optional.of(
                new SystemTrial("Your cluster", election(cluster, metadata), () -> cluster, scenarios, rounds));
    }

    /** The scenarios that need nothing but a kill command. */
    static List<Scenario> kills(List<Scenario> wanted, StoredMetadata metadata) {
        if (metadata.brokers().size() < SystemTrial.BROKERS) {
            throw new CommandFailure("--kill-command needs a cluster of " + SystemTrial.BROKERS
                    + " brokers or more, but this one has " + metadata.brokers().size());
        }
        boolean controllerIsBroker =
                metadata.brokers().contains(metadata.controller().brokerId());
        List<Scenario> possible = wanted.stream()
                .filter(scenario -> !scenario.needsOwnCluster())
                .filter(scenario -> controllerIsBroker || scenario != Scenario.CONTROLLER_KILLED)
                .toList();
        if (possible.isEmpty()) {
            throw new CommandFailure("--kill-command is given, but none of the selected --drills kills a broker");
        }
        return possible;
    }

    private static ElectionMethod election(ExternalCluster cluster, StoredMetadata metadata) {
        if (metadata.isKRaft()) {
            return ElectionMethod.KRAFT;
        }
        Map<String, String> settings =
                DrillClients.settingsOf(cluster.clients(), metadata.controller().brokerId());
        return new FailureRules(settings, metadata.brokers().size()).isRegent()
                ? ElectionMethod.REGENT
                : ElectionMethod.ZOOKEEPER;
    }
}
