package io.regent.it.random;

import io.regent.admin.connect.BrokerProbe;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** Stops and starts brokers, and notices one that has exited by itself. */
record Processes(Cluster cluster, Journal journal) {
    /** How long a round waits for a shutdown or a start, which a stalled disk may hold up until the round ends. */
    private static final Duration WAIT = Duration.ofSeconds(10);

    /** Kills the broker if the signal does not end it in time, as a service manager does. */
    void stop(int broker, Signal signal) throws InterruptedException {
        cluster.signal(broker, signal);
        if (journal.await(WAIT, () -> running(broker)).isPresent()) {
            journal.note("    The broker still runs, and is killed");
            journal.require(() -> {
                if (!cluster.isDead(broker)) {
                    cluster.signal(broker, Signal.KILL);
                }
                return running(broker);
            });
        }
    }

    void killAtOnce(List<Integer> brokers) throws InterruptedException {
        brokers.forEach(broker -> cluster.signal(broker, Signal.KILL));
        for (int broker : brokers) {
            journal.require(() -> running(broker));
        }
    }

    void start(int broker) throws InterruptedException {
        cluster.startBroker(broker);
        journal.await(WAIT, () -> notServing(broker))
                .ifPresent(obstacle -> journal.note("    The broker is still starting"));
    }

    void requireAllServing() throws InterruptedException {
        for (int broker : Setup.BROKERS) {
            journal.require(() -> notServing(broker));
        }
    }

    private Optional<String> running(int broker) {
        return cluster.isDead(broker) ? Optional.empty() : Optional.of("broker " + broker + " has not exited");
    }

    private Optional<String> notServing(int broker) {
        if (cluster.isDead(broker)) {
            throw new AssertionError("Broker " + broker + " has exited by itself");
        }
        try (BrokerProbe probe = cluster.connect(broker)) {
            Collection<Node> listed = probe.metadata(List.of()).brokers();
            return listed.size() == Setup.BROKERS.size()
                    ? Optional.empty()
                    : Optional.of("broker " + broker + " lists only " + listed);
        } catch (IOException e) {
            return Optional.of("broker " + broker + " does not respond: " + e);
        }
    }
}
