package io.regent.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import io.regent.broker.log.FakeTime;
import io.regent.broker.network.Request;
import io.regent.broker.network.TrafficLimits.ServedRequest;
import io.regent.broker.network.TrafficLimits.Verdict;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;

class ClientQuotasTest {
    private static final int SAMPLES = 11;
    private static final int ENDLESS = Integer.MAX_VALUE;

    private final FakeTime time = new FakeTime(1_700_000_000_000L);
    private final Metrics metrics = new Metrics(time);
    private final ClientQuotas quotas = new ClientQuotas(
            metrics,
            time,
            BrokerConfig.fromMap(Map.of("zookeeper.connect", "127.0.0.1:1", "listeners", "PLAINTEXT://127.0.0.1:0")),
            Optional.empty());

    @AfterEach
    void close() {
        metrics.close();
    }

    private static ServedRequest request(AbstractRequest body, String clientId, int bytes, long nanos) {
        RequestHeader header = new RequestHeader(body.apiKey(), body.version(), clientId, 1);
        RequestContext context = new RequestContext(
                header,
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                true);
        return new ServedRequest(new Request(context, body, new AfterInterval(0)), bytes, nanos);
    }

    /** A connection whose previous Fetch arrived that long before. */
    private static final class AfterInterval implements Request.Responder {
        long intervalMs;

        AfterInterval(long intervalMs) {
            this.intervalMs = intervalMs;
        }

        @Override
        public void forgetFetch() {
            intervalMs = 0;
        }

        @Override
        public long fetchIntervalNs() {
            return TimeUnit.MILLISECONDS.toNanos(intervalMs);
        }

        @Override
        public void reply(Request request, AbstractResponse response) {}

        @Override
        public void replyNothing(Request request) {}

        @Override
        public void disconnect(Request request, String reason) {}
    }

    private int produce(String clientId, int bytes) {
        return quotas.throttleMs(request(produceBody(), clientId, bytes, 0));
    }

    private static ProduceRequest produceBody() {
        return ProduceRequest.forMagic(
                        (byte) 2, new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1000))
                .build();
    }

    private int work(String clientId, long nanos) {
        return quotas.throttleMs(
                request(new ListGroupsRequest.Builder(new ListGroupsRequestData()).build(), clientId, 100, nanos));
    }

    @Test
    void withoutQuotasNobodyIsThrottled() {
        assertThat(produce("app", 1_000_000_000)).isZero();
        assertThat(quotas.connectionThrottleMs(InetAddress.getLoopbackAddress()))
                .isZero();
    }

    @Test
    void aFastProducerIsThrottledUntilItsRateIsDown() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1000"));

        assertThat(produce("app", 5_000)).isZero();
        int throttleMs = produce("app", 10_000);
        assertThat(throttleMs).isBetween(1, SAMPLES * 1_000);
        assertThat(produce("other", 10_000_000)).isZero();

        time.sleep(60_000);
        assertThat(produce("app", 100)).isZero();
    }

    @Test
    void aProducerPausesBrieflyAndForTheRestAfterItsNextWrite() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1"));
        assertThat(produce("app", 100)).isEqualTo(5_000);
        time.sleep(5_000);
        assertThat(produce("app", 100)).isEqualTo(85_000);
    }

    @Test
    void aProducerOfLargeBatchesGetsAboutItsQuota() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1000"));
        long startMs = time.milliseconds();
        for (int batch = 0; batch < 100; batch++) {
            time.sleep(produce("app", 100_000));
        }

        assertThat(time.milliseconds() - startMs).isBetween(8_500_000L, 10_000_000L);
    }

    @Test
    void producersThatNeverPauseDoNotPileUpAThrottleTime() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1000"));
        for (int producer = 0; producer < 100; producer++) {
            assertThat(produce("app", 100_000)).isLessThanOrEqualTo(90_000);
            time.sleep(30_000);
        }
    }

    @Test
    void onlyItsOwnRaisedQuotaShortensAProducersThrottle() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1"));
        produce("app", 100);
        var boundMs =
                quotas.throttleBoundMs(request(produceBody(), "app", 100, 0).request());

        quotas.setClient("other", Map.of("producer_byte_rate", "1000"));
        assertThat(boundMs.getAsInt()).isEqualTo(90_000);
        quotas.setClient("app", Map.of());
        assertThat(boundMs.getAsInt()).isZero();
    }

    @Test
    void theClosestQuotaCounts() {
        quotas.setClient("<default>", Map.of("producer_byte_rate", "1"));
        assertThat(produce("app", 10_000)).isPositive();

        quotas.setClient("app", Map.of("producer_byte_rate", "1000000000"));
        assertThat(produce("app", 10_000)).isZero();

        quotas.setUser("ANONYMOUS", Map.of("producer_byte_rate", "1"));
        assertThat(produce("app", 10_000)).isPositive();

        quotas.setUser("ANONYMOUS/clients/app", Map.of("producer_byte_rate", "1000000000"));
        assertThat(produce("app", 10_000)).isZero();
    }

    @Test
    void eachClientOfADefaultQuotaIsMeasuredAlone() {
        quotas.setClient("<default>", Map.of("producer_byte_rate", "1000"));
        assertThat(produce("greedy", 100_000)).isPositive();
        assertThat(produce("modest", 100)).isZero();
    }

    @Test
    void aChangedOrRemovedQuotaAppliesAtOnce() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1"));
        assertThat(produce("app", 10_000)).isPositive();
        quotas.setClient("app", Map.of("producer_byte_rate", "1000000"));
        assertThat(produce("app", 10_000)).isZero();
        quotas.setClient("app", Map.of());
        assertThat(produce("app", 1_000_000_000)).isZero();
    }

    @Test
    void timeOfThreadsIsMeasuredInPercentOfOneThread() {
        quotas.setUser("<default>", Map.of("request_percentage", "10"));
        assertThat(work("app", 1_000_000)).isZero();
        assertThat(work("app", 5_000_000_000L)).isPositive();
    }

    @Test
    void otherBrokersHaveNoQuota() {
        quotas.setClient("<default>", Map.of("request_percentage", "0.001"));
        FetchRequest follower = FetchRequest.Builder.forReplica((short) 12, 2, 1, 0, 1, Map.of())
                .build((short) 12);
        assertThat(quotas.throttleMs(request(follower, "broker-2-fetcher", 100, 5_000_000_000L)))
                .isZero();
    }

    @Test
    void anAddressThatConnectsInALoopGetsItsRateAndOneBurst() {
        quotas.setAddress(Optional.empty(), OptionalDouble.of(10));
        int served = 0;
        int attempts = 0;
        for (long endMs = time.milliseconds() + 600_000; time.milliseconds() < endMs; attempts++) {
            int heldMs = quotas.connectionThrottleMs(InetAddress.getLoopbackAddress());
            served += heldMs == 0 ? 1 : 0;
            time.sleep(heldMs + 1L);
        }

        assertThat(served).isBetween(10 * (600 - SAMPLES), 10 * (600 + SAMPLES));
        assertThat(attempts - served).as("refused connections").isLessThanOrEqualTo(600);
    }

    @Test
    void connectionsOfAnAddressMayComeNoFasterThanItsLimit() throws Exception {
        InetAddress address = InetAddress.getByName("127.0.0.9");
        quotas.setAddress(Optional.empty(), OptionalDouble.of(1));
        int held = 0;
        for (int i = 0; i < 50; i++) {
            held += quotas.connectionThrottleMs(address) > 0 ? 1 : 0;
        }
        assertThat(held).isBetween(1, 49);

        quotas.setAddress(Optional.of(address), OptionalDouble.of(1_000));
        assertThat(quotas.connectionThrottleMs(address)).isZero();
    }

    /**
     * The shortest sessions of old clients last 10 s: a member throttled for longer would be removed from its group.
     */
    @Test
    void theRequestQuotaThrottlesForAtMostOneWindow() {
        quotas.setUser("<default>", Map.of("request_percentage", "10"));

        assertThat(work("app", 60_000_000_000L)).isEqualTo(1_000);
    }

    /** It ignores its throttle times, as one does that has many connections or makes new ones. */
    @Test
    void aConsumerOfABacklogIsHeldToASmallQuota() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "100000"));
        long bytes = 0;
        for (int ms = 0; ms < 60_000; ms += 10) {
            int allowed = quotas.maxRecordBytes(fetch());
            bytes += replay(allowed).admitted() ? allowed : 0;
            time.sleep(10);
        }

        assertThat(bytes).isBetween(5_000_000L, 7_200_000L);
    }

    @ParameterizedTest
    @CsvSource({"0, 100000", "300, 100000", "4000, 400000", "60000, 1000000"})
    void aResponseHasTheQuotaOfTheTimeSinceThePreviousFetchFromAWindowUpToABurst(long intervalMs, int bytes) {
        assertThat(quotas.maxRecordBytes(fetchAfter(intervalMs))).isEqualTo(Integer.MAX_VALUE);
        quotas.setClient("app", Map.of("consumer_byte_rate", "100000"));
        assertThat(quotas.maxRecordBytes(fetchAfter(intervalMs))).isEqualTo(bytes);
    }

    @Test
    void aConsumerThatPollsSlowlyKeepsUpWithHalfOfItsQuota() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "200000"));
        Request fetch = fetchAfter(4_000);
        for (int poll = 0; poll < 100; poll++) {
            time.sleep(4_000);
            assertThat(quotas.maxRecordBytes(fetch)).isGreaterThanOrEqualTo(400_000);
            assertThat(quotas.admitRecords(fetch, 400_000, () -> 400_000)).isEqualTo(Verdict.WITHIN_QUOTA);
        }
    }

    /** They get about 76 turns each. If a response had ten windows, as in Kafka, they would get 61 together. */
    @Test
    void eightConsumersThatShareAQuotaOnABacklogAllGetFrequentTurns() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "100000"));
        List<Reader> eight =
                Stream.generate(() -> new Reader(0, ENDLESS, 5)).limit(8).toList();
        PriorityQueue<Reader> readers = new PriorityQueue<>(Comparator.comparingLong(each -> each.dueMs));
        readers.addAll(eight);
        long bytes = 0;
        for (long nowMs = 0; nowMs < 600_000; ) {
            Reader next = readers.remove();
            time.sleep(next.dueMs - nowMs);
            nowMs = next.dueMs;
            int allowed = quotas.maxRecordBytes(fetchAfter(nowMs - next.fetchedMs));
            Verdict verdict = replay(allowed);
            bytes += verdict.admitted() ? allowed : 0;
            next.served += verdict.admitted() ? 1 : 0;
            next.fetchedMs = nowMs;
            next.dueMs += verdict.throttleMs() + next.delayMs;
            readers.add(next);
        }

        assertThat(eight).allSatisfy(reader -> assertThat(reader.served).isGreaterThan(20));
        assertThat(bytes).isBetween(60_000_000L, 62_000_000L);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "4, 0", "4, 1000", "3, 50"})
    void slowReadersOfABacklogGetAWindowAtEachPollAndUseTheirWholeQuota(int consumers, long apartMs) {
        quotas.setClient("app", Map.of("consumer_byte_rate", "100000"));
        List<SlowPoller> pollers =
                Stream.generate(SlowPoller::new).limit(consumers).toList();
        for (int round = 0; round < 100; round++) {
            for (SlowPoller poller : pollers) {
                poller.poll(ENDLESS);
                time.sleep(apartMs);
            }
            time.sleep(SlowPoller.INTERVAL_MS - consumers * apartMs);
        }

        assertThat(pollers).allSatisfy(poller -> assertThat(poller.bytes).isGreaterThanOrEqualTo(98 * 100_000L));
        assertThat(pollers.stream().mapToLong(poller -> poller.bytes).sum()).isBetween(36_000_000L, 41_000_000L);
    }

    @Test
    void aSlowConsumerKeepsUpBesideAReplay() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "200000"));
        SlowPoller live = new SlowPoller();
        for (int round = 1; round <= 100; round++) {
            for (int second = 0; second < 4; second++) {
                var _ = replay(200_000);
                time.sleep(1_000);
            }
            live.poll(round * 400_000L - live.bytes);
        }

        assertThat(live.bytes).isEqualTo(100 * 400_000L);
    }

    /** A consumer that sends one Fetch after each interval. */
    private final class SlowPoller {
        static final long INTERVAL_MS = 4_000;

        private final AfterInterval connection = new AfterInterval(0);
        long bytes;

        void poll(long backlog) {
            Request fetch = new Request(fetch().context(), fetch().body(), connection);
            long read = Math.min(backlog, quotas.maxRecordBytes(fetch));
            connection.intervalMs = INTERVAL_MS;
            bytes += quotas.admitRecords(fetch, read, () -> backlog).admitted() ? read : 0;
        }
    }

    private static Request fetchAfter(long intervalMs) {
        Request first = fetch();
        return new Request(first.context(), first.body(), new AfterInterval(intervalMs));
    }

    @Test
    void aBatchThatIsLargerThanAllWindowsStillReachesItsConsumer() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "1000"));

        assertThat(replay(30_000)).isEqualTo(Verdict.WITHIN_QUOTA);
        assertThat(replay(30_000).throttleMs()).isBetween(1, 1_000);
        time.sleep(19_000);
        assertThat(replay(30_000).admitted()).isFalse();
        time.sleep(1_000);
        assertThat(replay(30_000).admitted()).isTrue();
    }

    @Test
    void aLargeBatchIsSentWhileHalfOfTheQuotaIsInUse() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "100000"));
        for (int second = 0; second < 30; second++) {
            assertThat(replay(50_000)).isEqualTo(Verdict.WITHIN_QUOTA);
            time.sleep(1_000);
        }

        assertThat(replay(900_000).admitted()).isTrue();
    }

    /** A consumer that obeys its throttle times, and whose responses all have one size. */
    private static final class Reader {
        final int bytes;
        final int backlog;
        final int delayMs;
        long dueMs;
        long fetchedMs;
        long served;
        long throttled;

        /** @param delayMs the time between its polls, or for which its fetch waits for fetch.min.bytes */
        Reader(int bytes, int backlog, int delayMs) {
            this.bytes = bytes;
            this.backlog = backlog;
            this.delayMs = delayMs;
        }
    }

    /** Runs a reader beside eager ones under a quota of 1 MB/s, which together they must use up and keep to. */
    private void share(Reader reader, int others, int bytesOfOthers, int seconds) {
        quotas.setClient("app", Map.of("consumer_byte_rate", "1000000"));
        PriorityQueue<Reader> readers = new PriorityQueue<>(Comparator.comparingLong(each -> each.dueMs));
        Stream.generate(() -> new Reader(bytesOfOthers, ENDLESS, 5))
                .limit(others)
                .forEach(readers::add);
        readers.add(reader);
        Request fetch = fetch();
        for (long nowMs = 0; nowMs < seconds * 1_000L; ) {
            Reader next = readers.remove();
            time.sleep(next.dueMs - nowMs);
            nowMs = next.dueMs;
            Verdict verdict = quotas.admitRecords(fetch, next.bytes, () -> next.backlog);
            next.served += verdict.admitted() ? 1 : 0;
            next.throttled += verdict.equals(Verdict.WITHIN_QUOTA) ? 0 : 1;
            next.dueMs += verdict.throttleMs() + next.delayMs;
            readers.add(next);
        }
        assertThat(readers.stream().mapToLong(each -> each.served * each.bytes).sum())
                .isBetween(
                        seconds * 1_000_000L,
                        (seconds + SAMPLES + 1) * 1_000_000L + Math.max(reader.bytes, bytesOfOthers));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1000000, 500",
        "4, 1000000, 500",
        "12, 1000000, 500",
        "12, 1000000, 300000",
        "4, 30000000, 500",
        "12, 20000, 500"
    })
    void aLiveConsumerIsNotThrottledBesideAReplay(int replaying, int replayedBytes, int liveBytes) {
        Reader live = new Reader(liveBytes, liveBytes, 500);
        share(live, replaying, replayedBytes, 60);
        assertThat(live.throttled).isZero();
        assertThat(live.served).isGreaterThanOrEqualTo(120);
    }

    @Test
    void aLiveConsumerOfLargeBatchesIsNotThrottledBesideAReplay() {
        Reader live = new Reader(5_000_000, 5_000_000, 10_000);
        share(live, 12, 1_000_000, 60);
        assertThat(live.throttled).isZero();
    }

    @Test
    void aBacklogIsReadInSmallFetchesBesideLargeOnes() {
        Reader modest = new Reader(10_000, ENDLESS, 100);
        share(modest, 12, 1_000_000, 60);
        assertThat(modest.throttled).isZero();
    }

    /** They ignore their throttle times, as many connections do in sum. */
    @Test
    void liveConsumersAreHeldToTheQuota() {
        quotas.setClient("app", Map.of("consumer_byte_rate", "1000"));
        long bytes = 0;
        for (int ms = 0; ms < 300_000; ms += 10) {
            bytes += quotas.admitRecords(fetch(), 100, () -> 100).admitted() ? 100 : 0;
            time.sleep(10);
        }
        assertThat(bytes).isBetween(300_000L, 318_000L);
    }

    @Test
    void aConsumerThatPollsSlowlyGetsItsBacklogBesideEagerOnes() {
        Reader slow = new Reader(1_000_000, ENDLESS, 1_500);
        share(slow, 4, 1_000_000, 3_000);
        assertThat(slow.served).isGreaterThan(75);
    }

    @ParameterizedTest
    @CsvSource({"1, 50000", "12, 50000", "100, 5000"})
    void smallFetchesNeitherExceedTheQuotaNorStarveLargeBatches(int connections, int bytes) {
        Reader large = new Reader(10_000_000, ENDLESS, 5);
        share(large, connections, bytes, 600);
        assertThat(large.served).isGreaterThan(5);
    }

    @Test
    void aLoweredQuotaDoesNotChargeAgainForEarlierBytes() {
        quotas.setClient("app", Map.of("producer_byte_rate", "1000000"));
        assertThat(produce("app", 5_000_000)).isZero();
        quotas.setClient("app", Map.of("producer_byte_rate", "1000"));

        assertThat(produce("app", 6_000)).isEqualTo(1_000);
    }

    @Test
    void changedQuotasReachTheMetricsOfIdleClients() {
        setAllQuotas(10);
        produce("app", 1);
        replay(1);
        create("app", 6, 1);
        quotas.connectionThrottleMs(InetAddress.getLoopbackAddress());

        setAllQuotas(20);
        quotas.setUser("other", Map.of("producer_byte_rate", "30"));
        assertThat(bounds()).hasSize(5).containsOnly(20.0);

        quotas.setUser("<default>", Map.of());
        quotas.setAddress(Optional.empty(), OptionalDouble.empty());
        assertThat(bounds()).isEmpty();
    }

    private void setAllQuotas(int perSecond) {
        quotas.setUser(
                "<default>",
                Stream.of(QuotaKind.values())
                        .collect(Collectors.toMap(kind -> kind.key, kind -> String.valueOf(perSecond))));
        quotas.setAddress(Optional.empty(), OptionalDouble.of(perSecond));
    }

    private double[] bounds() {
        return metrics.metrics().values().stream()
                .filter(metric -> metric.config().quota() != null)
                .mapToDouble(metric -> metric.config().quota().bound())
                .filter(bound -> bound < Double.MAX_VALUE)
                .toArray();
    }

    private Verdict replay(int bytes) {
        return quotas.admitRecords(fetch(), bytes, () -> ENDLESS);
    }

    private static Request fetch() {
        return request(
                        FetchRequest.Builder.forConsumer((short) 12, 0, 1, Map.of())
                                .build((short) 12),
                        "app",
                        100,
                        0)
                .request();
    }

    @Test
    void mutationsAreRefusedWhileTheBucketIsOverdrawn() {
        quotas.setClient("app", Map.of("controller_mutation_rate", "2"));

        assertThat(create("app", 6, 30)).isEqualTo(Verdict.WITHIN_QUOTA);
        assertThat(create("app", 6, 1)).isEqualTo(new Verdict(false, 4_000));
        time.sleep(4_000);
        assertThat(create("app", 6, 1)).isEqualTo(Verdict.WITHIN_QUOTA);
    }

    @Test
    void oldClientsGetTheirMutationsAndPauseAfterwards() {
        quotas.setClient("app", Map.of("controller_mutation_rate", "2"));

        assertThat(create("app", 5, 30)).isEqualTo(new Verdict(true, 4_000));
        assertThat(create("app", 5, 2)).isEqualTo(new Verdict(true, 5_000));
    }

    @Test
    void theDefaultUsersQuotasSpareHeartbeatsAndRequestsThatBrokersPassOn() {
        quotas.setUser("<default>", Map.of("controller_mutation_rate", "1", "request_percentage", "1"));

        assertThat(create("broker-2-to-controller", 5, 1_000)).isEqualTo(Verdict.WITHIN_QUOTA);
        assertThat(work("regent-heartbeat", 5_000_000_000L)).isZero();
    }

    private Verdict create(String clientId, int version, int partitions) {
        return quotas.admitMutation(
                request(new CreateTopicsRequest(new CreateTopicsRequestData(), (short) version), clientId, 100, 0)
                        .request(),
                partitions);
    }

    /** Many clients behind one address do this when a broker restarts. */
    @Test
    void clientsThatReconnectAtOnceAreAllAdmittedInTheEnd() throws Exception {
        InetAddress address = InetAddress.getByName("127.0.0.9");
        quotas.setAddress(Optional.empty(), OptionalDouble.of(5));
        int outside = 200;
        for (int second = 0; second < 60; second++) {
            for (int tries = outside; tries > 0; tries--) {
                int heldMs = quotas.connectionThrottleMs(address);
                assertThat(heldMs).isLessThanOrEqualTo(1_000);
                outside -= heldMs == 0 ? 1 : 0;
            }
            time.sleep(1_000);
        }

        assertThat(outside).isZero();
    }

    @ParameterizedTest
    @NullAndEmptySource
    void aClientWithoutAnIdHasOnlyTheQuotaOfItsUser(String none) {
        Map<String, String> low = Map.of("producer_byte_rate", "1");
        quotas.setClient("<default>", low);
        assertThat(produce(none, 10_000)).isZero();
        quotas.setUser("<default>/clients/<default>", low);
        assertThat(produce(none, 10_000)).isZero();
        quotas.setUser("ANONYMOUS/clients/<default>", low);
        assertThat(produce(none, 10_000)).isZero();
        assertThat(produce("app", 10_000)).isPositive();

        quotas.setUser("<default>", low);
        assertThat(produce(none, 10_000)).isPositive();
        quotas.setUser("ANONYMOUS", Map.of("producer_byte_rate", "1000000000"));
        assertThat(produce(none, 10_000)).isZero();
    }

    @Test
    void aUserWithoutANameHasAtMostTheQuotaOfItsClientId() {
        ConfiguredQuotas configured = new ConfiguredQuotas();
        KafkaPrincipal nameless = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "");
        configured.set(QuotaEntity.ofUser(QuotaEntity.DEFAULT), Map.of(QuotaKind.PRODUCE, 1.0));
        assertThat(configured.limit(QuotaKind.PRODUCE, nameless, "app")).isEmpty();
        configured.set(QuotaEntity.of(QuotaEntity.DEFAULT, "app"), Map.of(QuotaKind.PRODUCE, 2.0));
        assertThat(configured.limit(QuotaKind.PRODUCE, nameless, "app")).isEmpty();
        configured.set(QuotaEntity.ofClient("app"), Map.of(QuotaKind.PRODUCE, 3.0));
        assertThat(configured.limit(QuotaKind.PRODUCE, nameless, "app").map(QuotaSource.Limit::perSecond))
                .hasValue(3.0);
    }

    @Test
    void eachClientAddsTheSameNumberOfMetricsHoweverOftenItSends() {
        quotas.setClient("<default>", Map.of("producer_byte_rate", "1"));
        int before = metrics.metrics().size();
        int clients = 1_000;

        for (int i = 0; i < 3 * clients; i++) {
            assertThat(produce("app-" + i % clients, 10_000)).isPositive();
        }

        assertThat(metrics.metrics()).hasSize(before + 2 * clients);
    }
}
