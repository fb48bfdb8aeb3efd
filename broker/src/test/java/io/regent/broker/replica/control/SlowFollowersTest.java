package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Gauge;
import io.regent.common.HealthFinding;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 leads, and takes one write between two samples. */
class SlowFollowersTest {
    private TestBroker broker;
    private SlowFollowers watch;
    private long offset;
    private int acks = -1;
    private long roundTripMs = 1;
    private long responseAfterMs;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
        broker.lead(5, 1, 2, 3);
        watch = new SlowFollowers(
                1, broker.replicas.fetches().timer(), broker.metadata, id -> OptionalLong.of(roundTripMs), broker.time);
        watch.sample();
        idle(60_000);
    }

    @AfterEach
    void stop() throws Exception {
        watch.close();
        broker.close();
    }

    private void idle(long ms) {
        broker.time.sleep(ms);
        watch.sample();
    }

    /** Writes for half a minute, while brokers 2 and 3 take these times to store a record. */
    private void write(long secondMs, long thirdMs) {
        long endMs = broker.time.milliseconds() + 30_000;
        while (broker.time.milliseconds() < endMs) {
            var written = produce(broker, acks, "a");
            broker.time.sleep(responseAfterMs);
            follow(broker, 2, offset);
            follow(broker, 3, offset);
            offset++;
            broker.time.sleep(secondMs);
            follow(broker, 2, offset);
            broker.time.sleep(thirdMs - secondMs);
            follow(broker, 3, offset);
            assertThat(written).isDone();
            idle(SlowFollowers.SAMPLE_MS);
        }
    }

    private static Optional<Object> gauge(int follower) {
        String name = "kafka.server:type=ReplicaManager,name=FollowerDelayMs,follower=" + follower;
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(each -> each.getKey().getMBeanName().equals(name))
                .findAny()
                .map(each -> ((Gauge<?>) each.getValue()).value());
    }

    private void assertWarnsOfBroker3() {
        assertThat(HealthFinding.sentences(watch.warnings()))
                .singleElement()
                .asString()
                .contains("broker 3", "500 ms");
    }

    @Test
    void gaugesAndAWarningShowASlowFollowerUntilWritesStop() {
        write(4, 500);
        assertWarnsOfBroker3();
        assertThat(gauge(2)).contains(4L);
        assertThat(gauge(3)).contains(500L);

        idle(25_000);
        assertThat(watch.warnings()).isEmpty();
        assertThat(gauge(3)).contains(0L);
    }

    @Test
    void theOnlyFollowerInTheIsrIsJudgedToo() {
        broker.aliveBrokers(1, 3);
        broker.leaderAndIsr(TestBroker.state(1, 6, 60, List.of(1, 3)).setReplicas(List.of(1, 3)));
        write(0, 500);
        assertWarnsOfBroker3();
    }

    @Test
    void aStopEndsTheWarningAndARestartedBrokerGetsTime() {
        write(4, 500);
        broker.aliveBrokers(1, 2);
        watch.sample();
        assertThat(watch.warnings()).isEmpty();
        assertThat(gauge(3)).isEmpty();

        broker.aliveBrokers(1, 2, 3);
        write(4, 500);
        assertThat(watch.warnings()).isEmpty();
        write(4, 500);
        assertWarnsOfBroker3();
    }

    @Test
    void writesThatWaitForNoFollowerAreNotMeasured() {
        acks = 1;
        write(4, 500);
        assertThat(gauge(3)).contains(0L);
    }

    @Test
    void writesWithAcksOneAreMeasuredIfTheyWait() {
        broker.replicas.appends().setAcksOneWaits(true);
        acks = 1;
        write(4, 500);
        assertThat(gauge(3)).contains(500L);
    }

    @Test
    void aWriteThatWaitsIsMeasuredBehindOneThatDoesNot() {
        for (int required : List.of(1, -1)) {
            var written = produce(broker, required, "a");
            follow(broker, 3, offset++);
            follow(broker, 2, offset);
            broker.time.sleep(500);
            follow(broker, 3, offset);
            assertThat(written).isDone();
        }

        watch.sample();

        assertThat(gauge(3)).contains(500L);
    }

    /** A follower with a high replica.fetch.min.bytes gets its records late. */
    @Test
    void theTimeBeforeTheResponseIsNotCounted() {
        responseAfterMs = 500;
        write(4, 4);
        assertThat(gauge(3)).contains(4L);
    }

    @Test
    void distanceShowsOnlyInTheGauge() {
        roundTripMs = 490;
        write(4, 500);
        assertThat(watch.warnings()).isEmpty();
        assertThat(gauge(3)).contains(500L);
    }

    @Test
    void equallySlowFollowersAreNotNamed() {
        write(400, 500);
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void aLeaderWithSlowAppendsNamesNobody() {
        broker.fence = (partition, epoch, isr) -> {
            broker.time.sleep(200);
            return true;
        };
        write(4, 500);
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void aFollowerThatCopiesFromAnotherLeaderIsNotNamed() {
        broker.announce(
                Stream.of(1, 2, 3).map(id -> new Node(id, "127.0.0.1", 1)).toList(),
                new UpdateMetadataPartitionState()
                        .setTopicName(TestBroker.TOPIC)
                        .setPartitionIndex(1)
                        .setLeader(2)
                        .setReplicas(List.of(2, 3))
                        .setIsr(List.of(2)));
        write(4, 500);
        assertThat(watch.warnings()).isEmpty();
        assertThat(gauge(3)).contains(500L);
    }
}
