package io.regent.cli;

import io.regent.admin.common.Home;
import io.regent.cli.common.ClusterVariables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The text of {@code regent --help}: the commands by task, within 24 rows of 80 columns. Stateless. */
final class HelpOverview {
    record Task(String title, List<String> commands) {
        Task(String title, String... commands) {
            this(title, List.of(commands));
        }
    }

    static final List<Task> TASKS = List.of(
            new Task("Try a local cluster, measure failovers", "cluster", "drill", "compare"),
            new Task("Check a node's file, run a server", "check", "broker", "zookeeper"),
            new Task("Manage topics, write and read records", "topic", "produce", "consume"),
            new Task("See lag, reset offsets, end transactions", "group", "transaction"),
            new Task("See health, versions and who connects", "health", "brokers", "clients"),
            new Task("See or move the controller, see failovers", "controller", "incidents"),
            new Task("Restart or give up brokers, move replicas", "maintenance", "abandon", "replicas"),
            new Task("Change settings of brokers, and protocols", "config", "feature"),
            new Task("Manage logins, permissions and limits", "user", "acl", "quota"),
            new Task("Manage disks, inspect log files and ZooKeeper", "disks", "dump", "znodes"),
            new Task("Back up ZooKeeper, move to Kafka 4", "backup", "migrate"),
            new Task("Set up this tool and its image", "prepare", "completion", "container"));

    private static final String FIRST_STEPS = """
            Try this first:
              regent drill        Start a cluster, kill its controller, show the failover.
              regent cluster up   Start a local cluster. Other commands use it by default.
            """;

    @SuppressWarnings("InlineFormatString") // The text is easier to read outside the method.
    private static final String CLOSING = """

            For your own cluster, give -b HOST:PORT, or set %s,
            %s and %s once.
            See also: regent COMMAND --help, regent --version
            Manual: %s
            """;

    private HelpOverview() {}

    /** @param installed the names of the commands that exist, since the jar with the drills may have been removed */
    static String of(Set<String> installed) {
        return FIRST_STEPS
                + "Commands:\n"
                + TASKS.stream().map(task -> row(task, installed)).collect(Collectors.joining())
                + CLOSING.formatted(
                        ClusterVariables.BOOTSTRAP,
                        ClusterVariables.ZOOKEEPER,
                        ClusterVariables.COMMAND_CONFIG,
                        manual());
    }

    private static String row(Task task, Set<String> installed) {
        return "  %-30s  %s\n"
                .formatted(
                        task.commands().stream().filter(installed::contains).collect(Collectors.joining(", ")),
                        task.title());
    }

    /** The index of the manual. Debian's package keeps it apart from the program, and the image has none. */
    private static String manual() {
        Path home = Home.directory();
        return Stream.of(home, home.resolve("../doc/regent").normalize())
                .map(directory -> directory.resolve("docs/README.md"))
                .filter(Files::exists)
                .map(Path::toString)
                .findFirst()
                .orElse("docs/README.md in Regent's archive or sources");
    }
}
