package io.regent.broker;

import io.regent.broker.assembly.BrokerAssembly;
import io.regent.broker.assembly.RunningNode;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.common.EssentialThreads;
import io.regent.common.LogSummary;
import io.regent.common.RegentVersion;
import io.regent.metadata.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.metadata.BrokerState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running broker: starts it, shuts it down, and returns its addresses.
 *
 * <p>Thread-safe. When its ZooKeeper session expires, the broker registers again. While ZooKeeper cannot be reached, it
 * continues to serve the partitions that it leads.
 *
 * <p>This class alone refers to later packages, since its name and that of {@code BrokerConfig} are promised.
 */
public final class BrokerServer {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);

    /** The limit for closing a broker that cannot continue, since a disk that hangs must not keep the process alive. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final BrokerConfig config;
    private final RunningNode running;
    private final ShutdownStack parts;
    private final EssentialThreads threads;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);

    /**
     * Why the broker failed, or null. This is no Optional, because the field must be settable when the heap is full.
     */
    private volatile String failure;

    private BrokerServer(BrokerConfig config, RunningNode running, ShutdownStack parts, EssentialThreads threads) {
        this.config = config;
        this.running = running;
        this.parts = parts;
        this.threads = threads;
    }

    /**
     * Starts a broker. Returns when it handles requests.
     *
     * @throws StartupException with the reason in one line: ZooKeeper is unreachable, a port is in use, a log directory
     *     belongs to another broker, or another broker has the id. Everything that was started has been stopped then.
     */
    public static BrokerServer start(BrokerConfig config) {
        long startNs = System.nanoTime();
        BrokerServer server = start(config, reason -> {});
        LOG.info(
                "{} serves {} after {} ms",
                server.title(),
                server.listeners(),
                (System.nanoTime() - startNs) / 1_000_000);
        return server;
    }

    /**
     * Starts a broker, as {@link #start(BrokerConfig)} does, for a process that is to end when an essential thread of
     * the broker dies. The caller announces that the broker serves.
     *
     * @param onThreadDeath is called with the reason before the broker stops itself, also during the start. The heap
     *     may be full then.
     */
    public static BrokerServer start(BrokerConfig config, Consumer<String> onThreadDeath) {
        LOG.info("Starting Regent {} on Java {}", RegentVersion.current(), System.getProperty("java.version"));
        EssentialThreads threads = new EssentialThreads("broker");
        // The result is empty if the start fails. A failed start closes the parts itself.
        CompletableFuture<Optional<BrokerServer>> started = new CompletableFuture<>();
        threads.startWatching(reason -> {
            try {
                onThreadDeath.accept(reason);
            } finally {
                // Avoid a lambda here, because linking a lambda needs memory and the heap may be full.
                if (started.join().isPresent()) {
                    started.join().get().fail(reason);
                }
            }
        });
        CompletableFuture<String> cannotContinue = new CompletableFuture<>();
        try {
            BrokerServer server = startParts(config, threads, cannotContinue);
            started.complete(Optional.of(server));
            var _ = cannotContinue.thenAccept(
                    reason -> Thread.ofPlatform().daemon().name("broker-end").start(() -> server.fail(reason)));
            return server;
        } finally {
            started.complete(Optional.empty());
        }
    }

    private static BrokerServer startParts(
            BrokerConfig config, EssentialThreads threads, CompletableFuture<String> cannotContinue) {
        ShutdownStack parts = new ShutdownStack();
        try {
            CompletableFuture<RunningNode> running = new CompletableFuture<>();
            threads.runInside(() -> running.complete(BrokerAssembly.start(config, parts, cannotContinue::complete)));
            if (cannotContinue.isDone()) {
                throw new StartupException(cannotContinue.join());
            }
            return new BrokerServer(config, running.resultNow(), parts, threads);
        } catch (RuntimeException | Error e) {
            var _ = threads.stopWatching();
            parts.closeAll();
            throw StartupException.of(e);
        }
    }

    public int brokerId() {
        return running.id();
    }

    /** The node's id and its role in the cluster, for messages. */
    public String title() {
        if (!config.hasBrokerRole()) {
            return "Controller " + brokerId()
                    + (config.controllerPreferred() ? " (preferred; stores nothing)" : " (stores nothing)");
        }
        if (!config.hasControllerRole()) {
            return "Broker " + brokerId() + " (broker role only)";
        }
        return "Broker " + brokerId() + (config.controllerPreferred() ? " (preferred controller)" : "");
    }

    /** The addresses for clients, as {@code LISTENER://host:port}. */
    public List<String> listeners() {
        return running.endpoints().get().stream()
                .map(Endpoint::connectionString)
                .toList();
    }

    /** The id of the active controller, as {@code /controller} has it; empty while there is none. */
    public OptionalInt controllerId() {
        return running.controllerId().get();
    }

    /** Whether the disk of a log directory has stalled, and has not recovered yet. */
    public boolean hasStalledDisk() {
        return running.isStalled().getAsBoolean();
    }

    /**
     * Why the node does not count as in sync, in one sentence. It is empty from the moment that this start has rejoined
     * its ISRs until the shutdown. A controller-only node waits only until it knows the active controller.
     */
    public Optional<String> syncObstacle() {
        return running.syncObstacle().get();
    }

    /** The ids of all live brokers, as the controller last announced them. */
    public Set<Integer> liveBrokerIds() {
        return running.metadata().current().aliveBrokers().stream()
                .map(BrokerMetadata::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the controller has announced this partition to this broker, with a live leader. */
    public boolean knowsLeaderOf(TopicPartition partition) {
        MetadataSnapshot now = running.metadata().current();
        return now.partition(partition)
                .filter(state -> now.isAlive(state.leader()))
                .isPresent();
    }

    /** The names of all topics, as the controller last announced them. */
    public Set<String> topicNames() {
        return running.metadata().current().topicNames();
    }

    /**
     * Sends CreateTopics to the controller as this broker, so the caller needs no listener or login. Does not wait for
     * leaders.
     *
     * @return the outcome for each topic; fails if no controller responds in time
     */
    public CompletableFuture<List<CreatableTopicResult>> createTopics(List<CreatableTopic> topics, Duration timeout) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(0);
        topics.forEach(topic -> request.topics().add(topic.duplicate()));
        return running.toController()
                .apply(new CreateTopicsRequest.Builder(request), timeout.toMillis())
                .thenApply(response -> List.copyOf(
                        ((CreateTopicsResponse) response.responseBody()).data().topics()));
    }

    /**
     * Moves this broker's leaders to others if possible, then stops all parts and marks the logs as cleanly shut down.
     * Takes a limited time. A second call waits for the first.
     */
    public void shutdown() {
        shutdown(config.hasBrokerRole() && config.controlledShutdownEnable());
    }

    /** As {@link #shutdown()}, but moves no leaders: for a cluster whose brokers all stop at the same time. */
    public void shutdownWithCluster() {
        shutdown(false);
    }

    private void shutdown(boolean controlled) {
        if (!stopping.compareAndSet(false, true)) {
            awaitTermination();
            return;
        }
        try {
            running.faultInjection().resume();
            if (controlled) {
                running.state().accept(BrokerState.PENDING_CONTROLLED_SHUTDOWN);
                running.controlledShutdown().run();
            }
            running.state().accept(BrokerState.SHUTTING_DOWN);
            closeParts();
            LogSummary.flush();
            LOG.info("{} has shut down", title());
        } finally {
            ended.countDown();
        }
    }

    /**
     * Ends the broker as {@code kill -9} ends its process, as far as clients, other nodes, ZooKeeper and the log
     * directories can tell: its connections break, its ZooKeeper session stays until it expires, and the next start has
     * to recover the logs. For tests of programs that embed a broker. Returns when everything in this process has
     * ended.
     */
    public void kill() {
        if (!stopping.compareAndSet(false, true)) {
            awaitTermination();
            return;
        }
        try {
            var _ = threads.stopWatching();
            running.faultInjection().cutOff();
            parts.closeAll();
            LogSummary.flush();
            LOG.info("{} was killed", title());
        } finally {
            ended.countDown();
        }
    }

    /**
     * Makes the broker hang, as SIGSTOP does to its process: the system still accepts connections, but no request or
     * response is sent, and the ZooKeeper session expires in time. Ends with {@link #resume}, {@link #shutdown} or
     * {@link #kill}. For tests.
     */
    public void hang() {
        running.faultInjection().hang();
    }

    /** Ends a {@link #hang}, as SIGCONT does. Does nothing if the broker does not hang. */
    public void resume() {
        running.faultInjection().resume();
    }

    /**
     * After the death of a thread, the parts' state is unknown: they are cut off as by {@link #kill}, and the logs stay
     * unclean.
     */
    private void closeParts() {
        Optional<String> death = threads.stopWatching();
        if (death.isPresent()) {
            failure = death.get();
            running.faultInjection().cutOff();
        }
        parts.closeAll();
    }

    /** Stops a broker that cannot continue. There is no controlled shutdown: other brokers should take over at once. */
    private void fail(String reason) {
        if (!stopping.compareAndSet(false, true)) {
            return;
        }
        failure = reason;
        try {
            running.state().accept(BrokerState.SHUTTING_DOWN);
            Thread closing = Thread.ofPlatform().daemon().name("broker-close").start(this::closeParts);
            LOG.error("{} is stopping because of a fatal error: {}", title(), reason);
            if (!closing.join(CLOSE_TIMEOUT)) {
                LOG.warn(
                        "{} did not close all its parts within {} s and no longer waits for them",
                        title(),
                        CLOSE_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    /**
     * Why the broker has stopped by itself, in one sentence, as when its last log directory failed or an essential
     * thread died; {@link #awaitTermination} returns then. Empty while it runs, and after a {@link #shutdown}.
     */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns when the broker has shut down or ended by itself, or the waiting thread is interrupted. */
    public void awaitTermination() {
        try {
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
