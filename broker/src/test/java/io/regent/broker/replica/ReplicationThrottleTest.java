package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.control.TestBroker;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicationThrottleTest {
    private TestBroker broker;
    private Metrics metrics;
    private ReplicationThrottle throttle;
    private PartitionLog log;
    private int entriesRead;

    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TestBroker(1, dir);
        metrics = new Metrics(broker.time);
        throttle = new ReplicationThrottle("side", 1, new ReplicationThrottle.Window(11, 1), metrics, broker.time);
        log = broker.lead(1, 1).log().orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        metrics.close();
        broker.close();
    }

    @Test
    void theListOfReplicasIsSearchedOnceForEachConfiguration() {
        List<String> all = new AbstractList<>() {
            @Override
            public String get(int index) {
                entriesRead++;
                return index / 3 + ":" + (index % 3 + 1);
            }

            @Override
            public int size() {
                return 3_000;
            }
        };
        assertThat(throttle.covers(all, log)).isTrue();
        entriesRead = 0;

        assertThat(throttle.covers(all, log)).isTrue();

        assertThat(entriesRead).isZero();
        assertThat(throttle.covers(List.of("0:2", "1:1"), log)).isFalse();
        assertThat(throttle.covers(List.of("*"), log)).isTrue();
    }

    @Test
    void readingTheMetricAfterAJumpOfTheWallClockKeepsTheRate() {
        throttle.limitTo(100);
        throttle.record(5_000);
        broker.time.setWallClockBy(3_600_000);

        Object rate = metrics.metric(metrics.metricName("byte-rate", "side")).metricValue();

        assertThat(rate).isEqualTo(5_000.0);
        assertThat(throttle.isExceeded()).isTrue();
    }
}
