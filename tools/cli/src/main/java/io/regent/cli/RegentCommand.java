package io.regent.cli;

import io.regent.cli.acl.AclCommand;
import io.regent.cli.backup.BackupCommand;
import io.regent.cli.check.CheckCommand;
import io.regent.cli.cluster.ClusterCommand;
import io.regent.cli.common.CommandProvider;
import io.regent.cli.completion.CompletionCommand;
import io.regent.cli.config.ConfigCommand;
import io.regent.cli.controller.ControllerCommand;
import io.regent.cli.disks.DisksCommand;
import io.regent.cli.dump.DumpCommand;
import io.regent.cli.feature.FeatureCommand;
import io.regent.cli.group.GroupCommand;
import io.regent.cli.health.HealthCommand;
import io.regent.cli.incidents.IncidentsCommand;
import io.regent.cli.maintenance.MaintenanceCommand;
import io.regent.cli.migrate.MigrateCommand;
import io.regent.cli.quota.QuotaCommand;
import io.regent.cli.records.ConsumeCommand;
import io.regent.cli.records.ProduceCommand;
import io.regent.cli.replicas.ReplicasCommand;
import io.regent.cli.topic.TopicCommand;
import io.regent.cli.transaction.TransactionCommand;
import io.regent.cli.user.UserCommand;
import io.regent.cli.znodes.ZnodesCommand;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code regent} command: only a parent of the others. */
@Command(
        name = "regent",
        description = "A Kafka-compatible broker cluster with a ZooKeeper-elected controller.",
        versionProvider = RegentCommand.Version.class)
final class RegentCommand implements Callable<Integer> {
    /** The commands whose start-up time matters. */
    private static final Map<String, Supplier<Object>> LOADED_ALONE = Map.ofEntries(
            Map.entry("zookeeper", ZooKeeperCommand::new),
            Map.entry("broker", BrokerCommand::new),
            Map.entry("topic", TopicCommand::new),
            Map.entry("produce", ProduceCommand::new),
            Map.entry("consume", ConsumeCommand::new),
            Map.entry("group", GroupCommand::new),
            Map.entry("user", UserCommand::new),
            Map.entry("acl", AclCommand::new),
            Map.entry("quota", QuotaCommand::new),
            Map.entry("feature", FeatureCommand::new),
            Map.entry("disks", DisksCommand::new),
            Map.entry("config", ConfigCommand::new),
            Map.entry("transaction", TransactionCommand::new),
            Map.entry("health", HealthCommand::new),
            Map.entry("dump", DumpCommand::new),
            Map.entry("controller", ControllerCommand::new),
            Map.entry("container", ContainerCommand::new));

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        err.println("regent: a command is missing");
        spec.commandLine().usage(err);
        return Main.FAILURE;
    }

    /** All commands, in the order of the help. */
    static List<Object> subcommands() {
        List<CommandProvider> providers = LabJar.providers();
        CommandLine cluster = new CommandLine(new ClusterCommand());
        providers.forEach(provider -> provider.clusterCommands().forEach(cluster::addSubcommand));
        List<Object> all = new ArrayList<>(List.of(
                new ZooKeeperCommand(),
                new BrokerCommand(),
                new CheckCommand(),
                cluster,
                new ControllerCommand(),
                new TopicCommand(),
                new ProduceCommand(),
                new ConsumeCommand(),
                new GroupCommand(),
                new UserCommand(),
                new AclCommand(),
                new QuotaCommand(),
                new HealthCommand(),
                new ConfigCommand(),
                new TransactionCommand(),
                new FeatureCommand(),
                new ReplicasCommand(),
                new DisksCommand(),
                new MaintenanceCommand(),
                new IncidentsCommand(providers),
                new DumpCommand(),
                ZnodesCommand.commandLine(),
                new BackupCommand(),
                new MigrateCommand()));
        providers.forEach(provider -> all.addAll(provider.commands()));
        all.addAll(List.of(new ContainerCommand(), new PrepareCommand(), new CompletionCommand(), new HelpCommand()));
        return all;
    }

    /**
     * The commands that these arguments can refer to. A server or client command is loaded alone, because picocli reads
     * each command by reflection, which would delay the start.
     */
    static List<Object> subcommands(String[] words) {
        Supplier<Object> alone = words.length == 0 ? null : LOADED_ALONE.get(words[0]);
        return alone == null ? subcommands() : List.of(alone.get());
    }

    /** Reads the version from the jar, where the build has written it with its commit. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String regent = RegentCommand.class.getPackage().getImplementationVersion();
            return new String[] {
                "regent " + (regent == null ? "of unknown version" : regent) + ", Java "
                        + System.getProperty("java.version")
            };
        }
    }
}
