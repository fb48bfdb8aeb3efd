package io.regent.testkit.internal.brokers;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.StartupException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;

/** One broker of the cluster, with the address and the log directory that it keeps from start to start. Thread-safe. */
final class Node {
    private final int id;
    private final int port;
    private final Map<String, String> properties;
    private volatile Optional<BrokerServer> server = Optional.empty();
    private volatile boolean hangs;
    private boolean closed;

    /** @param properties all of them, {@code listeners} included */
    Node(int id, int port, Map<String, String> properties) {
        this.id = id;
        this.port = port;
        this.properties = properties;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    boolean isDown() {
        return live().isEmpty();
    }

    /** The broker, unless it was killed or has stopped by itself. */
    private Optional<BrokerServer> live() {
        return server.filter(broker -> broker.failure().isEmpty());
    }

    /** The broker, unless it is down or hangs. */
    Optional<BrokerServer> answering() {
        return hangs ? Optional.empty() : live();
    }

    /** Starts the broker, or ends its hang. */
    synchronized void start() {
        if (hangs) {
            running().resume();
            hangs = false;
            return;
        }
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (live().isPresent()) {
            throw new IllegalStateException("broker " + id + " is already running");
        }
        server.ifPresent(BrokerServer::awaitTermination);
        try {
            server = Optional.of(BrokerServer.start(BrokerConfig.fromMap(properties)));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (StartupException e) {
            throw new IllegalStateException("broker " + id + " cannot start: " + e.getMessage(), e);
        }
    }

    /** Starts the broker unless it responds. */
    synchronized void restore() {
        if (answering().isEmpty()) {
            start();
        }
    }

    synchronized void kill() {
        BrokerServer killed = running();
        server = Optional.empty();
        hangs = false;
        killed.kill();
    }

    synchronized void stop() {
        if (hangs) {
            throw new IllegalStateException(
                    "broker " + id + " is hanging; resume it with start(...), or use kill(...)");
        }
        running().shutdown();
        server = Optional.empty();
    }

    synchronized void hang() {
        if (hangs) {
            throw new IllegalStateException("broker " + id + " is already hanging");
        }
        running().hang();
        hangs = true;
    }

    private BrokerServer running() {
        return server.orElseThrow(() -> new IllegalStateException("broker " + id + " is down"));
    }

    /** Stops the broker permanently. */
    synchronized void close() {
        closed = true;
        server.ifPresent(BrokerServer::shutdownWithCluster);
        server = Optional.empty();
    }
}
