package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.disk.PacedWrites;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.MetadataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When partition.metadata is written, and which contents are accepted. */
class TopicIdFileTest {
    private static final Uuid ID = new Uuid(1, 2);

    @TempDir
    Path logDir;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void openLog() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config());
    }

    private Path file() {
        return log.dir().toPath().resolve("partition.metadata");
    }

    private void assertWritten() {
        assertThat(file()).hasContent("version: 0\ntopic_id: " + ID);
    }

    @Test
    void theIdOfAnEmptyLogIsWrittenInTheBackground() {
        log.assignTopicId(ID);
        assertThat(file()).doesNotExist();

        fixture.scheduler.advance(0);

        assertWritten();
    }

    @Test
    void theIdOfAnEmptyLogDoesNotShareTheQueueOfLeaderEpochs() {
        fixture.environment.pacedWrites().submit(() -> {}, false);
        log.assignTopicId(ID);

        fixture.scheduler.advance(0);

        assertWritten();
    }

    @Test
    void idsAreWrittenInTurnsWithAPauseAfterEach() {
        PacedWrites writes = fixture.environment.topicIdWrites();
        List<Integer> written = new ArrayList<>();
        writes.submit(
                () -> IntStream.range(1, PacedWrites.TOPIC_IDS_PER_TURN)
                        .forEach(number -> writes.submit(() -> written.add(number), false)),
                false);
        log.assignTopicId(ID);

        fixture.scheduler.advance(0);
        assertThat(written).hasSize(PacedWrites.TOPIC_IDS_PER_TURN - 1);
        assertThat(file()).doesNotExist();

        fixture.scheduler.advance(PacedWrites.PAUSE_MS);
        assertWritten();
    }

    @Test
    void theIdOfALogWithRecordsIsWrittenAtOnce() {
        append(log, "1");

        log.assignTopicId(ID);

        assertWritten();
    }

    @Test
    void theFirstAppendWritesTheId() {
        log.assignTopicId(ID);

        append(log, "1");

        assertWritten();
    }

    @Test
    void startingAtALaterOffsetWritesTheId() {
        log.assignTopicId(ID);

        log.truncateFullyAndStartAt(7);

        assertWritten();
    }

    @Test
    void closingWritesTheId() {
        log.assignTopicId(ID);

        log.close();

        assertWritten();
    }

    @Test
    void aRenamedLogTakesItsIdAlong() {
        log.assignTopicId(ID);

        log.renameForKeeping();
        fixture.scheduler.advance(0);

        assertWritten();
        assertThat(fixture.dir).doesNotExist();
    }

    @Test
    void deletingALogBeforeTheBackgroundWriteFailsNoDirectory() {
        log.assignTopicId(ID);

        log.delete();
        fixture.scheduler.advance(0);

        assertThat(fixture.dir).doesNotExist();
        assertThat(fixture.failures.hasOfflineLogDir(logDir.toString())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "version: 0",
                "version: 0\ntopic_id: x",
                "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAA",
                "version: -1\ntopic_id: AAAAAAAAAAEAAAAAAAAAAg"
            })
    void aFileThatKafkaWouldRefuseIsDeleted(String content) throws IOException {
        Files.writeString(file(), content);

        assertThat(MetadataFiles.readTopicId(LogListing.of(fixture.dir))).isEmpty();
        assertThat(file()).doesNotExist();
    }

    @Test
    void aLaterVersionOfTheFileIsRead() throws IOException {
        Files.writeString(file(), "version: 1\ntopic_id: " + ID + "\nmore: 1");

        assertThat(MetadataFiles.readTopicId(LogListing.of(fixture.dir))).contains(ID);
    }
}
