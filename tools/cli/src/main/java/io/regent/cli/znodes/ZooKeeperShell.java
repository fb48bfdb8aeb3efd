package io.regent.cli.znodes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.common.Printable;
import io.regent.zk.client.ClientConfig;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeperMain;
import org.apache.zookeeper.cli.CliCommand;
import org.apache.zookeeper.cli.CliException;
import org.apache.zookeeper.cli.CommandFactory;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * ZooKeeper's own shell, on a session with a cluster's TLS and login. Its main method is not used, because that takes
 * passwords only from a file or system properties, and mixes greetings with the results. One thread.
 */
final class ZooKeeperShell extends ZooKeeperMain implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final int CONNECTION_TIMEOUT_MS = 15_000;

    /** A word in single or double quotes, or one without spaces. There are no escapes. */
    private static final Pattern WORD = Pattern.compile("([\"'])(.*?)\\1|\\S+");

    /** What ZooKeeper's commands print on standard error although they succeed. */
    private static final Pattern NOTICE = Pattern.compile("Created .*|absolute path is .*|.* has been deprecated\\b.*");

    /** These commands print their failures on standard output, in lines that begin like this. */
    private static final Map<String, String> FAILURES = Map.of("setAcl", "KeeperErrorCode", "sync", "Sync has failed");

    private final ZkSecurity security;

    /** @throws CommandFailure if ZooKeeper does not respond in time, or the TLS handshake or the login fails */
    ZooKeeperShell(String connect, ZkSecurity security) throws IOException, InterruptedException {
        super((ZooKeeper) null);
        this.security = security;
        connectToZK(connect);
    }

    /** The shell's command {@code connect} calls this too. */
    @Override
    protected void connectToZK(String connect) throws IOException, InterruptedException {
        close();
        // This client explains a refusal, but the shell's command "reconfig" needs a ZooKeeperAdmin.
        ZooKeeperView.open(connect, SESSION_TIMEOUT_MS, CONNECTION_TIMEOUT_MS, security)
                .close();
        ClientConfig config = new ClientConfig(security);
        config.setProperty(ZKClientConfig.DISABLE_AUTO_WATCH_RESET, "false");
        CountDownLatch connected = new CountDownLatch(1);
        Watcher watcher = event -> {
            if (event.getType() != EventType.None && getPrintWatches()) {
                printMessage(event.toString());
            } else if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        };
        host = connect;
        zk = new ProtectingClient(
                new ZkSettings(
                        connect, SESSION_TIMEOUT_MS, CONNECTION_TIMEOUT_MS, ZkSettings.DEFAULT_MAX_IN_FLIGHT, security),
                watcher,
                config);
        // A command that is sent earlier fails if the first server that the client tries is down.
        if (!connected.await(SESSION_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            close();
            throw new CommandFailure("ZooKeeper at " + connect + " has stopped responding");
        }
    }

    /** Runs one command, and returns whether it succeeded. The words bypass the line parser, which has no escapes. */
    boolean runWords(List<String> words) throws IOException, InterruptedException {
        return isCommand(words.getFirst()) ? runCommand(words) : runLines(Stream.of(String.join(" ", words)));
    }

    /** Whether the word names one of ZooKeeper's commands, other than those that control the shell itself. */
    static boolean isCommand(String word) {
        return command(word).isPresent();
    }

    private static Optional<CliCommand> command(String name) {
        return Stream.of(CommandFactory.Command.values())
                .map(CommandFactory::getInstance)
                .filter(command -> command.getCmdStr().equals(name))
                .findFirst();
    }

    /** Several of ZooKeeper's commands only print a failure, so their output decides too. */
    private boolean runCommand(List<String> words) throws InterruptedException {
        if (words.stream().anyMatch(word -> word.contains("\uFFFD"))) {
            return failed("The command has characters that cannot be decoded. Give it in UTF-8, and run it with"
                    + " LC_ALL=C.UTF-8 or through a pipe.");
        }
        String failure = FAILURES.get(words.getFirst());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        PrintStream standardError = System.err;
        // The parser of ACLs prints to the stream of the process, and continues without the faulty entry.
        System.setErr(new PrintStream(errors, true, UTF_8));
        try {
            CliCommand command = command(words.getFirst()).orElseThrow();
            if (failure != null) {
                command.setOut(new PrintStream(output, true, UTF_8));
            }
            command.setZk(zk);
            command.parse(words.toArray(String[]::new));
            requireQuota(words);
            command.exec();
        } catch (CliException | KeeperException | RuntimeException e) {
            // ZooKeeper's commands do not catch all mistakes, such as a version that is not a number.
            System.err.println(e.getMessage());
        } finally {
            System.setErr(standardError);
        }
        List<String> messages = errors.toString(UTF_8).lines().toList();
        messages.stream().map(Printable::of).forEach(System.err::println);
        String printed = output.toString(UTF_8);
        if (failure != null && printed.startsWith(failure)) {
            return failed(printed.replace(failure, "\n" + failure).strip());
        }
        System.out.print(printed);
        return messages.stream().allMatch(NOTICE.asMatchPredicate());
    }

    /** ZooKeeper's command reports a missing quota in a way that cannot be observed. */
    private void requireQuota(List<String> words) throws KeeperException, InterruptedException {
        for (String word : words.getFirst().equals("delquota") ? words : List.<String>of()) {
            if (word.startsWith("/") && zk.exists(Quotas.limitPath(word), false) == null) {
                throw new CommandFailure("Quota does not exist for " + word);
            }
        }
    }

    /** Runs each line up to {@code quit}, and returns whether all succeeded. */
    boolean runLines(Stream<String> lines) throws IOException, InterruptedException {
        Iterator<String> commands = lines.map(String::strip)
                .filter(line -> !line.isEmpty())
                .takeWhile(line -> !line.equals("quit"))
                .iterator();
        boolean haveSucceeded = true;
        while (commands.hasNext()) {
            haveSucceeded &= runLine(commands.next());
        }
        return haveSucceeded;
    }

    private boolean runLine(String line) throws IOException, InterruptedException {
        if (line.equals("help")) {
            // ZooKeeper has no such command, and shows its usage only as part of an error.
            Stream.of(CommandFactory.Command.values())
                    .map(CommandFactory::getInstance)
                    .map(command -> command.getCmdStr() + " " + command.getOptionStr())
                    .sorted()
                    .forEach(System.out::println);
            return true;
        }
        if (!zk.getState().isAlive() && !line.startsWith("connect")) {
            return failed("The session has ended. The command \"connect\" opens a new one.");
        }
        List<String> words = WORD.matcher(line)
                .results()
                .map(word -> Objects.requireNonNullElse(word.group(2), word.group()))
                .toList();
        if (isCommand(words.getFirst())) {
            addToHistory(commandCount++, line);
            return runCommand(words);
        }
        String repeated = words.getFirst().equals("redo") ? history.get(Ints.tryParse(words.getLast())) : null;
        if (repeated != null && !repeated.matches("\\W*redo.*")) {
            return runLine(repeated);
        }
        try {
            executeLine(line);
            return exitCode == 0;
        } catch (RuntimeException e) {
            return failed(e.getMessage());
        }
    }

    private static boolean failed(String message) {
        String.valueOf(message).lines().map(Printable::of).forEach(System.err::println);
        return false;
    }

    @Override
    protected String getPrompt() {
        return Printable.of(super.getPrompt());
    }

    @Override
    public void close() throws InterruptedException {
        if (zk != null) {
            zk.close();
        }
    }
}
