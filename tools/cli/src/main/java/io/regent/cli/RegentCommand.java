package io.regent.cli;

import io.regent.cli.acl.AclCommand;
import io.regent.cli.backup.BackupCommand;
import io.regent.cli.check.CheckCommand;
import io.regent.cli.cluster.ClusterCommand;
import io.regent.cli.common.ClusterVariables;
import io.regent.cli.common.VersionLine;
import io.regent.cli.completion.CompletionCommand;
import io.regent.cli.config.ConfigCommand;
import io.regent.cli.controller.ControllerCommand;
import io.regent.cli.disks.DisksCommand;
import io.regent.cli.dump.DumpCommand;
import io.regent.cli.feature.FeatureCommand;
import io.regent.cli.group.GroupCommand;
import io.regent.cli.health.HealthCommand;
import io.regent.cli.incidents.IncidentsCommand;
import io.regent.cli.inventory.BrokersCommand;
import io.regent.cli.inventory.ClientsCommand;
import io.regent.cli.maintenance.AbandonCommand;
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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code regent} command: only a parent of the others. */
@Command(
        name = "regent",
        description = "A Kafka-compatible broker cluster with a ZooKeeper-elected controller.",
        versionProvider = VersionLine.class)
final class RegentCommand implements Callable<Integer>, ClusterVariables.Source {
    /** In the order of the reference. The lab's commands follow, and then {@link #LAST}. */
    private static final List<Class<?>> FIRST = List.of(
            ZooKeeperCommand.class,
            BrokerCommand.class,
            CheckCommand.class,
            ClusterCommand.class,
            ControllerCommand.class,
            TopicCommand.class,
            ProduceCommand.class,
            ConsumeCommand.class,
            GroupCommand.class,
            UserCommand.class,
            AclCommand.class,
            QuotaCommand.class,
            HealthCommand.class,
            BrokersCommand.class,
            ClientsCommand.class,
            ConfigCommand.class,
            TransactionCommand.class,
            FeatureCommand.class,
            ReplicasCommand.class,
            DisksCommand.class,
            MaintenanceCommand.class,
            AbandonCommand.class,
            IncidentsCommand.class,
            DumpCommand.class,
            ZnodesCommand.class,
            BackupCommand.class,
            MigrateCommand.class);

    private static final List<Class<?>> LAST =
            List.of(ContainerCommand.class, PrepareCommand.class, CompletionCommand.class, HelpCommand.class);

    /** These arguments need no more of a command than its name. */
    private static final Set<String> OVERVIEW = Set.of("", "--help", "-h", "help", "--version");

    @Spec
    private CommandSpec spec;

    private final ClusterVariables variables;

    RegentCommand(ClusterVariables variables) {
        this.variables = variables;
    }

    @Override
    public ClusterVariables variables() {
        return variables;
    }

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        err.println("regent: a command is missing");
        spec.commandLine().usage(err);
        return Main.FAILURE;
    }

    /** All commands, in the order of the reference. */
    static List<CommandLine> subcommands() {
        return types().map(RegentCommand::load).toList();
    }

    /**
     * The commands that these arguments need. Picocli reads each command by reflection, and reading all takes longer
     * than most commands run.
     */
    static List<CommandLine> subcommands(List<String> words) {
        if (OVERVIEW.contains(String.join(" ", words))) {
            return types().map(type -> type == HelpCommand.class ? load(type) : summary(type))
                    .toList();
        }
        boolean isHelp = words.getFirst().equals("help");
        String name = words.get(isHelp ? 1 : 0);
        // These two describe or run other commands. A file of arguments may name any subcommand.
        if (name.equals("completion")
                || (name.equals("cluster")
                        && words.stream().anyMatch(word -> word.equals("migrate") || word.startsWith("@")))) {
            return subcommands();
        }
        return Stream.concat(FIRST.stream(), LAST.stream())
                .filter(type -> type != HelpCommand.class && nameOf(type).equals(name))
                .findFirst()
                .map(type -> isHelp ? List.of(load(type), load(HelpCommand.class)) : List.of(load(type)))
                .orElseGet(RegentCommand::subcommands);
    }

    /** Adds the commands that were not loaded, so that the hint for a mistake can name them. */
    static void addMissing(CommandSpec regent) {
        types().filter(type -> !regent.subcommands().containsKey(nameOf(type)))
                .forEach(type -> regent.commandLine().addSubcommand(load(type)));
    }

    private static Stream<Class<?>> types() {
        List<Class<?>> all = new ArrayList<>(FIRST);
        LabJar.providers().forEach(provider -> all.addAll(provider.commands()));
        all.addAll(LAST);
        return all.stream();
    }

    private static String nameOf(Class<?> type) {
        return type.getAnnotation(Command.class).name();
    }

    private static CommandLine load(Class<?> type) {
        if (type == ZnodesCommand.class) {
            return ZnodesCommand.commandLine();
        }
        CommandLine command =
                new CommandLine(type == IncidentsCommand.class ? new IncidentsCommand(LabJar.providers()) : type);
        if (type == ClusterCommand.class) {
            LabJar.providers().forEach(provider -> provider.clusterCommands().forEach(command::addSubcommand));
        }
        return command;
    }

    /** A command without its options and subcommands. */
    private static CommandLine summary(Class<?> type) {
        return new CommandLine(CommandSpec.create().name(nameOf(type)));
    }
}
