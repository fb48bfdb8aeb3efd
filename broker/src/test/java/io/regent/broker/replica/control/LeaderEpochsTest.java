package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.fetch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionListener;
import io.regent.broker.replica.control.TestRecords.Wanted;
import io.regent.broker.replica.fetcher.FollowerLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was known, appended or awaited under one leadership must not count under another. */
class LeaderEpochsTest {
    @TempDir
    Path dir;

    private TestBroker broker;

    @BeforeEach
    void start() {
        broker = new TestBroker(1, dir);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private Partition partition() {
        return broker.replicas.partitions().find(PARTITION).orElseThrow();
    }

    /** Broker 2 leads in this epoch. The log is truncated to nothing and gets other records. */
    private void followBroker2(int leaderEpoch, String... values) {
        broker.leaderAndIsr(state(2, leaderEpoch, leaderEpoch * 10, List.of(1, 2)));
        broker.logs.truncateTo(Map.of(PARTITION, 0L));
        for (String value : values) {
            new FollowerLog(partition(), broker.logs, leaderEpoch, Long.MAX_VALUE)
                    .replicate(TestRecords.batch(partition().log().orElseThrow(), leaderEpoch, value), 100, 0);
        }
    }

    @Test
    void aLeaderThatMissedAnEpochDoesNotTrustWhatItsFollowersHadBefore() {
        broker.lead(5, 1, 2, 3);
        var produced = produce(broker, -1, "a");
        follow(broker, 3, 1);

        // In epoch 6 another broker may have led, and broker 3 may have truncated its log.
        broker.lead(7, 1, 3);
        assertThat(produced).isNotDone();

        follow(broker, 3, 1);
        assertThat(produced.join().error).isEqualTo(Errors.NONE);
    }

    @Test
    void aLeaderThatIsElectedAgainAtOnceKeepsWhatItsFollowersHave() {
        broker.lead(5, 1, 2, 3);
        var produced = produce(broker, -1, "a");
        follow(broker, 3, 1);

        broker.lead(6, 1, 3);

        assertThat(produced.join().error).isEqualTo(Errors.NONE);
    }

    @Test
    void anAppendIsNotTakenForCommittedOnceAnotherBrokerHasLed() {
        broker.lead(1, 1, 2);
        append(broker, "lost");
        followBroker2(2, "another");
        broker.lead(3, 1);

        assertThat(partition().log().orElseThrow().highWatermark()).isEqualTo(1);
        // WriteCompletion fails a produce of epoch 1 by this.
        assertThat(partition().commitProgress().orElseThrow().ledSince()).isEqualTo(3);
    }

    @Test
    void listenersAreNotifiedOfTheWatermarkInTheirOwnLeadershipOnly() {
        List<Long> heard = new ArrayList<>();
        broker.lead(1, 1, 2);
        broker.replicas.partitions().require(PARTITION).addListener(new PartitionListener() {
            @Override
            public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
                heard.add(offset);
            }
        });
        append(broker, "a");
        follow(broker, 2, 1);
        broker.lead(2, 1);
        append(broker, "b");
        assertThat(heard).containsExactly(1L, 2L);

        followBroker2(3, "c", "d", "e");
        broker.lead(4, 1);
        append(broker, "f");

        assertThat(partition().log().orElseThrow().highWatermark()).isEqualTo(4);
        assertThat(heard).containsExactly(1L, 2L);
    }

    @Test
    void aLeaderWhoseLogHasNoEpochsStillKnowsItsOwn() {
        broker.lead(3, 1);
        append(broker, "a");
        broker.lead(5, 1);
        var log = partition().log().orElseThrow();
        // Records of a format without epochs, upon which Kafka, too, drops all known epochs.
        log.appendAsFollower(
                MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1,
                        1,
                        Compression.NONE,
                        new SimpleRecord("b".getBytes(StandardCharsets.UTF_8))),
                Integer.MAX_VALUE);
        assertThat(log.latestEpoch()).isEmpty();

        var inSync = fetch(broker, 2, 0, Wanted.at(2).afterEpoch(5)).join();
        assertThat(inSync.error).isEqualTo(Errors.NONE);
        assertThat(inSync.divergingEpoch).isEmpty();
        var older = fetch(broker, 2, 0, Wanted.at(1).afterEpoch(3)).join();
        assertThat(older.divergingEpoch).isEmpty();
        assertThat(older.records.sizeInBytes()).isPositive();
        var parted = fetch(broker, 2, 0, Wanted.at(2).afterEpoch(4)).join();
        assertThat(parted.divergingEpoch.orElseThrow().endOffset()).isEqualTo(1);
        assertThat(fetch(broker, 2, 0, Wanted.at(2).afterEpoch(6)).join().error).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }
}
