package io.regent.admin.controller;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.operations.BrokerQueries;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.metadata.BrokerRegistration;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds out when all brokers name a new controller in their metadata. That needs no right. The connections stay open
 * between elections, or a login would add to the time. Thread-safe.
 */
final class Confirmation implements AutoCloseable {
    /** Kafka's controller reads all topics before it contacts a broker, which is slow in a large cluster. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final long MIN_PAUSE_MS = 5;

    /** The pause between two requests is this fraction of the time so far, which bounds the error of the result. */
    private static final int WAITED_PER_PAUSE = 20;

    private final OperatedCluster cluster;
    private final Map<Integer, BrokerProbe> idle = new ConcurrentHashMap<>();

    /** Blocks until each broker is connected, or has failed. */
    Confirmation(OperatedCluster cluster) {
        this.cluster = cluster;
        onEachBroker(broker -> broker.metadata(List.of())).values().forEach(Background::failureOf);
    }

    /**
     * Blocks until each broker has named the winner, or has failed.
     *
     * @param former the previous controller, which may be dead and still registered
     * @param isCurrent whether the winner's term lasts
     */
    RaceStep await(RaceStep elected, Optional<Integer> former, BooleanSupplier isCurrent) {
        int winner = elected.holder().orElseThrow().id();
        SortedMap<Integer, Long> knownAtMs = new TreeMap<>();
        SortedMap<Integer, String> failures = new TreeMap<>();
        onEachBroker(broker -> awaitWinner(broker, winner, isCurrent)).forEach((id, response) -> {
            try {
                knownAtMs.put(id, response.join());
            } catch (CompletionException e) {
                if (!former.equals(Optional.of(id)) || !Background.isUnreachable(e.getCause())) {
                    failures.put(id, Background.reason(e));
                }
            }
        });
        long atMs = knownAtMs.values().stream().reduce(elected.atMs(), Math::max);
        return new RaceStep(
                failures.isEmpty() ? RaceStep.Stage.KNOWN : RaceStep.Stage.UNCONFIRMED,
                atMs,
                elected.afterMs().map(ms -> ms + atMs - elected.atMs()),
                elected.holder(),
                failures.isEmpty() && former.equals(Optional.of(winner))
                        ? "all live brokers still name node " + winner + "; they may not know its new epoch yet"
                        : text(knownAtMs.size(), failures));
    }

    private <T> Map<Integer, CompletableFuture<T>> onEachBroker(ClusterClient.BrokerCall<T> call) {
        List<BrokerRegistration> brokers = cluster.members().brokers();
        BrokerQueries queries = cluster.queries(brokers);
        return Maps.toMap(
                Lists.transform(brokers, BrokerRegistration::id), id -> Background.start(() -> on(id, queries, call)));
    }

    private <T> T on(int id, BrokerQueries queries, ClusterClient.BrokerCall<T> call) throws IOException {
        BrokerProbe kept = idle.remove(id);
        BrokerProbe broker = kept == null ? queries.connect(id) : kept;
        try {
            T result = call.on(broker);
            Utils.closeQuietly(idle.put(id, broker), "connection");
            return result;
        } catch (IOException | RuntimeException e) {
            Utils.closeQuietly(broker, "connection");
            if (kept == null || e instanceof SocketTimeoutException || e instanceof CommandFailure) {
                throw e;
            }
            // The broker may have restarted, or closed the idle connection.
            return on(id, queries, call);
        }
    }

    @Override
    public void close() {
        idle.values().forEach(broker -> Utils.closeQuietly(broker, "connection"));
    }

    private static String text(int knowing, SortedMap<Integer, String> failures) {
        return failures.isEmpty()
                ? "the new controller is announced to all live brokers"
                : knowing + " of " + Units.count(knowing + failures.size(), "broker")
                        + " confirmed the new controller, but not " + Output.brokers(failures.keySet()) + " ("
                        + failures.firstEntry().getValue() + ")";
    }

    /** Returns the time at which the broker has named the winner. */
    private static long awaitWinner(BrokerProbe broker, int winner, BooleanSupplier isCurrent) throws IOException {
        Stopwatch waited = Stopwatch.createStarted();
        while (broker.metadata(List.of()).data().controllerId() != winner) {
            if (!isCurrent.getAsBoolean() || waited.elapsed().compareTo(TIMEOUT) > 0) {
                throw new CommandFailure("its metadata does not name node " + winner);
            }
            Uninterruptibles.sleepUninterruptibly(
                    waited.elapsed().dividedBy(WAITED_PER_PAUSE).plusMillis(MIN_PAUSE_MS));
        }
        return System.currentTimeMillis();
    }
}
