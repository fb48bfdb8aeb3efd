package io.regent.broker.network;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import io.regent.broker.metrics.MetricGroup;
import io.regent.broker.protocol.Kafka4Api;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Counts and times requests under Kafka's metric names, {@code kafka.network:type=RequestMetrics,...}.
 *
 * <p>Any thread may call it. Most metrics are created with the first request of their type and version.
 */
final class RequestMetrics implements AutoCloseable {
    private static final String RATE = "RequestsPerSec";
    private static final String DEPRECATED_RATE = "DeprecatedRequestsPerSec";
    private static final String ERRORS = "ErrorsPerSec";

    private final MetricGroup metrics = new MetricGroup("kafka.network", "RequestMetrics");
    private final MetricGroup channel = new MetricGroup("kafka.network", "RequestChannel");
    private final SoftwareLabels software = new SoftwareLabels();

    /** By the id of the api key. */
    private final Kind[] kinds = new Kind
            [IntStream.concat(
                                    Arrays.stream(ApiKeys.values()).mapToInt(key -> key.id),
                                    Arrays.stream(Kafka4Api.values()).mapToInt(Kafka4Api::id))
                            .max()
                            .orElseThrow()
                    + 1];

    // Kafka counts fetches of followers and of consumers separately, and together; and verifications of transactions
    // apart from what
    // producers add.
    private final Kind followerFetches = new Kind("FetchFollower", ApiKeys.FETCH);
    private final Kind consumerFetches = new Kind("FetchConsumer", ApiKeys.FETCH);
    private final Kind verifications =
            new Kind(ApiKeys.ADD_PARTITIONS_TO_TXN.name + "Verification", ApiKeys.ADD_PARTITIONS_TO_TXN);

    RequestMetrics() {
        for (ApiKeys key : ApiKeys.values()) {
            kinds[key.id] = new Kind(key.name, key);
        }
        for (Kafka4Api api : Kafka4Api.values()) {
            kinds[api.id()] = new Kind(api.requestName(), api.versions().maxVersion());
        }
    }

    /** Registers the metrics that exist before any request. */
    void register(Dispatchers dispatchers, OpenConnections connections) {
        channel.gauge("ResponseQueueSize", connections::queuedResponses);
        channel.gauge("RequestQueueSize", dispatchers::queued);
        // Cruise Control discards all samples of a broker that lacks one of these times.
        List.of(kinds[ApiKeys.PRODUCE.id], consumerFetches, followerFetches).forEach(Kind::durations);
    }

    /** Records the times of a request whose response, if there is one, has been written to the socket. */
    void sent(Exchange exchange) {
        RequestTimes times = exchange.times();
        Request request = exchange.request();
        kindOf(request).durations().update(times, exchange.frameBytes());
        if (request.body() instanceof FetchRequest fetch) {
            senderOf(fetch).durations().update(times, exchange.frameBytes());
        }
    }

    /** Counts a request and the errors in its response. */
    void completed(Exchange exchange) {
        Request request = exchange.request();
        count(request);
        EncodedResponse response = exchange.response();
        if (response != null) {
            response.errorCounts().forEach(apiOf(request)::countErrors);
        }
    }

    /** Counts a request, also one that closes its connection. Null stands for one that could not be read. */
    void count(Request request) {
        if (request == null) {
            return;
        }
        kindOf(request).count(request);
        if (request.body() instanceof FetchRequest fetch) {
            senderOf(fetch).count(request);
        }
    }

    private Kind kindOf(Request request) {
        return request.body() instanceof AddPartitionsToTxnRequest add && add.allVerifyOnlyRequest()
                ? verifications
                : apiOf(request);
    }

    private Kind apiOf(Request request) {
        return kinds[request.header().data().requestApiKey()];
    }

    private Kind senderOf(FetchRequest fetch) {
        return fetch.isFromFollower() ? followerFetches : consumerFetches;
    }

    /**
     * The metrics of one name of requests. Threads that miss one at the same time get the same from
     * {@link MetricGroup}.
     */
    private final class Kind {
        private final String name;
        private final AtomicReferenceArray<Meter> byVersion;
        private final Map<Enum<?>, Meter> byError = new ConcurrentHashMap<>();
        private final Map<DeprecatedUse, Meter> byDeprecatedUse = new ConcurrentHashMap<>();
        private volatile Durations durations;

        Kind(String name, ApiKeys key) {
            this(name, key.latestVersion());
        }

        Kind(String name, short latestVersion) {
            this.name = name;
            this.byVersion = new AtomicReferenceArray<>(latestVersion + 1);
        }

        void count(Request request) {
            short version = request.header().apiVersion();
            // ApiVersions is answered in any version.
            boolean known = version >= 0 && version < byVersion.length();
            Meter meter = known ? byVersion.get(version) : null;
            if (meter == null) {
                meter = metrics.meter(RATE, "requests", tags(name, "version", String.valueOf(version)));
                if (known) {
                    byVersion.set(version, meter);
                }
            }
            meter.mark();
            if (request.header().isApiVersionDeprecated()) {
                var use = new DeprecatedUse(version, software.of(request.context().clientInformation));
                byDeprecatedUse.computeIfAbsent(use, this::meterOf).mark();
            }
        }

        private Meter meterOf(DeprecatedUse use) {
            Map<String, String> tags = tags(name, "version", String.valueOf(use.version()));
            tags.putAll(SoftwareLabels.tagsOf(use.software()));
            return metrics.meter(DEPRECATED_RATE, "requests", tags);
        }

        void countErrors(Enum<?> error, int count) {
            Meter meter = byError.get(error);
            if (meter == null) {
                meter = metrics.meter(ERRORS, "requests", tags(name, "error", error.name()));
                byError.put(error, meter);
            }
            meter.mark(count);
        }

        Durations durations() {
            if (durations == null) {
                durations = new Durations(name);
            }
            return durations;
        }
    }

    private record DeprecatedUse(short version, ClientInformation software) {}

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
            return metrics.histogram(name, tags);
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
            return (nanos + 500_000) / 1_000_000;
        }
    }

    @Override
    public void close() {
        metrics.close();
        channel.close();
    }
}
