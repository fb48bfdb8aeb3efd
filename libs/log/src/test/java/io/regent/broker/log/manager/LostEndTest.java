package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a log of four records whose newest segment, with two of them, is gone at the next start. */
class LostEndTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @AutoClose
    private ManagedLogs logs;

    private Path newest;

    @BeforeEach
    void writeAndStop(@TempDir Path root) throws IOException {
        logs = new ManagedLogs(root, new FakeTime(LogFixture.START_MS));
        logs.start();
        PartitionLog log = logs.log(ORDERS);
        LogFixture.append(log, "a", "b");
        LogFixture.roll(log);
        LogFixture.append(log, "c", "d");
        newest = log.dir().toPath().resolve("%020d.log".formatted(2));
        logs.close();
        storeHighWatermark(4);
    }

    private void storeHighWatermark(long offset) throws IOException {
        Path logDir = newest.getParent().getParent();
        Files.writeString(logDir.resolve(OffsetCheckpointFile.REPLICATION), "0\n1\norders 0 " + offset + "\n");
    }

    private PartitionLog start() {
        logs.start();
        PartitionLog log = logs.log(ORDERS);
        log.updateHighWatermark(log.logEndOffset());
        return log;
    }

    @Test
    void theOnlyReplicaNeverUsesTheLostOffsetsAgainAndLetsNobodyWait() throws IOException {
        logs.onlyReplicas.add(ORDERS);
        Files.delete(newest);

        assertThat(start().logEndOffset()).isEqualTo(4);
        logs.crash();
        PartitionLog log = start();
        LogFixture.append(log, "e");

        assertThat(LogFixture.values(log, 0)).containsExactly("a", "b", "e");
        assertThat(LogFixture.values(log, 4)).containsExactly("e");
        assertThat(log.damage().isSound()).isTrue();
    }

    @Test
    void anEmptiedSegmentThatIsPutBackIsServedWithTheNewRecords() throws IOException {
        logs.onlyReplicas.add(ORDERS);
        byte[] lost = Files.readAllBytes(newest);
        Files.write(newest, new byte[0]);
        LogFixture.append(start(), "e");
        logs.close();

        Files.write(newest, lost);
        Files.delete(newest.resolveSibling("%020d.index".formatted(2)));

        assertThat(LogFixture.values(start(), 0)).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void oneOfSeveralReplicasEndsAtItsLastRecordSoThatItFetchesTheRest() throws IOException {
        Files.delete(newest);

        PartitionLog log = start();

        assertThat(log.logEndOffset()).isEqualTo(2);
        assertThat(log.damage().isSound()).isTrue();
    }

    @Test
    void oneCheckpointAloneDoesNotMoveTheEnd() throws IOException {
        logs.onlyReplicas.add(ORDERS);
        storeHighWatermark(400);

        PartitionLog log = start();

        assertThat(log.logEndOffset()).isEqualTo(4);
        assertThat(log.damage().isSound()).isTrue();
    }
}
