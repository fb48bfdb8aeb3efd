package io.regent.cli.znodes;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.common.Printable;
import io.regent.zk.client.ClientConfig;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeperMain;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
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
        zk = new ZooKeeperAdmin(connect, SESSION_TIMEOUT_MS, watcher, config);
        // A command that is sent earlier fails if the first server that the client tries is down.
        if (!connected.await(SESSION_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            close();
            throw new CommandFailure("ZooKeeper at " + connect + " has stopped responding");
        }
    }

    /** Runs one command, and returns whether it succeeded. The words bypass the line parser, which has no escapes. */
    boolean runWords(List<String> words) throws IOException, InterruptedException {
        for (CommandFactory.Command kind : CommandFactory.Command.values()) {
            CliCommand command = CommandFactory.getInstance(kind);
            if (command.getCmdStr().equals(words.getFirst())) {
                try {
                    command.setZk(zk);
                    command.parse(words.toArray(String[]::new)).exec();
                    return true;
                } catch (CliException | RuntimeException e) {
                    return failed(e.getMessage());
                }
            }
        }
        return runLines(Stream.of(String.join(" ", words)));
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
        try {
            executeLine(line);
            return exitCode == 0;
        } catch (RuntimeException e) {
            // ZooKeeper's commands do not catch all mistakes, such as a version that is not a number.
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
