package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The user's cluster, whose brokers are killed and restarted by the given commands.
 *
 * <p>As {@link ClusterUnderTest} says. Closing it stops nothing.
 */
public final class ExternalCluster implements ClusterUnderTest {
    /** More than an ssh command needs; a command that hangs must not block the drill. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

    /** Host names are put into a shell command, so they must not contain characters that the shell interprets. */
    private static final Pattern PLAIN_HOST = Pattern.compile("[A-Za-z0-9.:_-]*");

    private static final int MAX_OUTPUT_CHARACTERS = 300;

    private final String bootstrap;
    private final String killCommand;
    private final String restartCommand;
    private final String zooKeeper;
    private final ClientSettings clientSettings;

    /**
     * @param bootstrap host:port, several separated by commas
     * @param killCommand run by the shell, with {id}, {host} and {port} filled in
     * @param restartCommand likewise, or null
     * @param zooKeeper its connect string, or null
     */
    public ExternalCluster(
            String bootstrap,
            String killCommand,
            String restartCommand,
            String zooKeeper,
            ClientSettings clientSettings) {
        this.clientSettings = clientSettings;
        this.bootstrap = bootstrap;
        this.killCommand = killCommand;
        this.restartCommand = restartCommand;
        this.zooKeeper = zooKeeper;
    }

    @Override
    public String description() {
        return "the cluster at " + bootstrap
                + clientSettings.description().map(", "::concat).orElse("");
    }

    @Override
    public String bootstrap() {
        return bootstrap;
    }

    @Override
    public ClientSettings clientSettings() {
        return clientSettings;
    }

    @Override
    public Optional<String> zooKeeper() {
        return Optional.ofNullable(zooKeeper);
    }

    @Override
    public String kill(BrokerAddress victim) {
        run(killCommand, victim, "--kill-command");
        return "broker " + victim.id() + " (--kill-command)";
    }

    @Override
    public boolean canRestart() {
        return restartCommand != null;
    }

    @Override
    public String restart(BrokerAddress victim) {
        run(restartCommand, victim, "--restart-command");
        return "broker " + victim.id() + " (--restart-command)";
    }

    /** Replaces the placeholders. */
    static String filled(String command, BrokerAddress victim) {
        if (!PLAIN_HOST.matcher(victim.host()).matches()) {
            throw new CommandFailure("broker " + victim.id()
                    + " has a host name that cannot safely be passed to a shell: " + victim.host());
        }
        return command.replace("{id}", Integer.toString(victim.id()))
                .replace("{host}", victim.host())
                .replace("{port}", Integer.toString(victim.port()));
    }

    private static void run(String command, BrokerAddress victim, String option) {
        List<String> shell = List.of("sh", "-c", filled(command, victim));
        Map<String, String> environment = Map.of(
                "REGENT_BROKER_ID",
                Integer.toString(victim.id()),
                "REGENT_BROKER_HOST",
                victim.host(),
                "REGENT_BROKER_PORT",
                Integer.toString(victim.port()));
        try {
            // To a file, not a pipe: a server that the command leaves in the background would keep a pipe open forever.
            Path output = Files.createTempFile("regent-drill-command", ".log");
            try {
                int exitCode = Processes.run(shell, environment, output, COMMAND_TIMEOUT);
                if (exitCode != 0) {
                    throw new CommandFailure(option + " exited with code " + exitCode + ": " + beginning(output));
                }
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            throw new CommandFailure(option + " failed: " + e.getMessage(), e);
        }
    }

    private static String beginning(Path output) throws IOException {
        String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
        return text.length() > MAX_OUTPUT_CHARACTERS ? text.substring(0, MAX_OUTPUT_CHARACTERS) + "…" : text;
    }

    @Override
    public void close() {
        // The drill has started nothing of this cluster.
    }
}
