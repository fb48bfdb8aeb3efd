package io.regent.broker.network;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Counts and times requests under Kafka's metric names, {@code kafka.network:type=RequestMetrics,...}.
 *
 * <p>Any thread may call it. Each metric is created with the first request of its type and version.
 */
final class RequestMetrics implements AutoCloseable {
    private static final String RATE = "RequestsPerSec";
    private static final String ERRORS = "ErrorsPerSec";
    private static final String QUEUE_SIZE = "RequestQueueSize";
    private static final String RESPONSE_QUEUE_SIZE = "ResponseQueueSize";

    private record Kind(String request, short version) {}

    private record Failure(String request, Errors error) {}

    private final KafkaMetricsGroup requests = new KafkaMetricsGroup("kafka.network", "RequestMetrics");
    private final KafkaMetricsGroup channel = new KafkaMetricsGroup("kafka.network", "RequestChannel");
    private final Map<Kind, Meter> rates = new ConcurrentHashMap<>();
    private final Map<Failure, Meter> errors = new ConcurrentHashMap<>();
    private final Map<String, Durations> durations = new ConcurrentHashMap<>();

    void registerQueueSizes(Dispatchers dispatchers, OpenConnections connections) {
        channel.newGauge(RESPONSE_QUEUE_SIZE, connections::queuedResponses);
        channel.newGauge(QUEUE_SIZE, dispatchers::queued);
    }

    /** Records the times of a request whose response, if there is one, has been written to the socket. */
    void sent(Exchange exchange) {
        RequestTimes times = exchange.times();
        for (String name : namesOf(exchange.request())) {
            durations.computeIfAbsent(name, Durations::new).update(times, exchange.frameBytes());
        }
    }

    /** Counts a request and the errors in its response. */
    void completed(Exchange exchange) {
        Request request = exchange.request();
        count(request);
        EncodedResponse response = exchange.response();
        if (response != null) {
            response.errorCounts()
                    .forEach((error, count) -> errors.computeIfAbsent(
                                    new Failure(request.apiKey().name, error), this::newErrors)
                            .mark(count));
        }
    }

    /** Counts a request, also one that closes its connection. Null stands for one that could not be read. */
    void count(Request request) {
        if (request == null) {
            return;
        }
        for (String name : namesOf(request)) {
            rates.computeIfAbsent(new Kind(name, request.header().apiVersion()), this::newRate)
                    .mark();
        }
    }

    /** Kafka counts fetches of followers and of consumers separately, and together; and verifications of transactions apart from what producers add. */
    private static List<String> namesOf(Request request) {
        String name = request.apiKey().name;
        if (request.body() instanceof AddPartitionsToTxnRequest add && add.allVerifyOnlyRequest()) {
            return List.of(name + "Verification");
        }
        return request.body() instanceof FetchRequest fetch
                ? List.of(fetch.isFromFollower() ? "FetchFollower" : "FetchConsumer", name)
                : List.of(name);
    }

    private Meter newRate(Kind kind) {
        return requests.newMeter(RATE, "requests", TimeUnit.SECONDS, tags(kind));
    }

    private Meter newErrors(Failure failure) {
        return requests.newMeter(ERRORS, "requests", TimeUnit.SECONDS, tags(failure));
    }

    private static Map<String, String> tags(Kind kind) {
        return tags(kind.request(), "version", String.valueOf(kind.version()));
    }

    private static Map<String, String> tags(Failure failure) {
        return tags(failure.request(), "error", failure.error().name());
    }

    /** In Kafka's order, since exporters match MBean names as text. */
    private static Map<String, String> tags(String request, String key, String value) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("request", request);
        tags.put(key, value);
        return tags;
    }

    /** Where the time of one type of requests goes, and how large they are. */
    private final class Durations {
        private final Map<String, String> tags;
        private final Histogram queued;
        private final Histogram local;
        private final Histogram remote;
        private final Histogram throttled;
        private final Histogram responseQueued;
        private final Histogram sending;
        private final Histogram total;
        private final Histogram bytes;

        Durations(String request) {
            tags = Map.of("request", request);
            queued = histogram("RequestQueueTimeMs");
            local = histogram("LocalTimeMs");
            remote = histogram("RemoteTimeMs");
            throttled = histogram("ThrottleTimeMs");
            responseQueued = histogram("ResponseQueueTimeMs");
            sending = histogram("ResponseSendTimeMs");
            total = histogram("TotalTimeMs");
            bytes = histogram("RequestBytes");
        }

        private Histogram histogram(String name) {
            return requests.newHistogram(name, true, tags);
        }

        void update(RequestTimes times, int requestBytes) {
            bytes.update(requestBytes);
            queued.update(toMs(times.queued()));
            local.update(toMs(times.local()));
            remote.update(toMs(times.remote()));
            throttled.update(times.throttledMs());
            responseQueued.update(toMs(times.responseQueued()));
            sending.update(toMs(times.sending()));
            total.update(toMs(times.total()));
        }

        private static long toMs(long nanos) {
            return Math.round(nanos / 1e6);
        }

        void remove() {
            for (String name : List.of(
                    "RequestQueueTimeMs",
                    "LocalTimeMs",
                    "RemoteTimeMs",
                    "ThrottleTimeMs",
                    "ResponseQueueTimeMs",
                    "ResponseSendTimeMs",
                    "TotalTimeMs",
                    "RequestBytes")) {
                requests.removeMetric(name, tags);
            }
        }
    }

    @Override
    public void close() {
        rates.keySet().forEach(kind -> requests.removeMetric(RATE, tags(kind)));
        errors.keySet().forEach(failure -> requests.removeMetric(ERRORS, tags(failure)));
        durations.values().forEach(Durations::remove);
        channel.removeMetric(QUEUE_SIZE);
        channel.removeMetric(RESPONSE_QUEUE_SIZE);
    }
}
