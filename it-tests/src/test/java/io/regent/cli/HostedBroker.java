package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.regent.broker.BrokerServer;
import io.regent.it.host.HostedNode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * A Regent node in a host. The class is in this package so that it starts and fails through {@code regent broker}'s
 * code.
 */
public final class HostedBroker implements HostedNode {
    private static final String COMMAND = "regent broker";

    private final BrokerServer server;

    public HostedBroker(Path properties) throws JoranException {
        resetLogging(properties.resolveSibling("logs"));
        try {
            server = BrokerServer.start(BrokerCommand.load(properties, Map.of()), Halt.install());
        } catch (RuntimeException e) {
            System.exit(Main.failed(COMMAND, e, new PrintWriter(System.err, true, UTF_8)));
            throw e;
        }
        Thread.ofPlatform().name("host-exit").start(this::exitOnFailure);
    }

    /**
     * Each node has its own state-change.log, and must not inherit the levels that a test has set for an earlier one.
     */
    private static void resetLogging(Path directory) throws JoranException {
        System.setProperty("regent.log.dir", directory.toString());
        Logging.configure(new String[] {"broker"});
        LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        logback.reset();
        new ContextInitializer(logback).autoConfig();
    }

    private void exitOnFailure() {
        server.awaitTermination();
        server.failure().ifPresent(reason -> {
            System.err.println(COMMAND + ": " + reason);
            System.exit(Main.FAILURE);
        });
    }

    @Override
    public void shutDown() {
        server.shutdown();
    }

    /** The node's session lasts, and its next start has to recover the logs. */
    @Override
    public void drop() {
        server.kill();
    }
}
