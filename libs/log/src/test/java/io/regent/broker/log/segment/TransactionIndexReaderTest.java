package io.regent.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionIndexReaderTest {
    private static final int ENTRIES = 1_000;
    private static final int ENTRY_BYTES = 34;

    private final List<AbortedTxn> all = new ArrayList<>();
    private Path file;
    private TransactionIndex index;

    @BeforeEach
    void fillIndex(@TempDir Path dir) throws IOException {
        file = dir.resolve("0.txnindex");
        index = new TransactionIndex(0, file.toFile());
        for (long i = 0; i < ENTRIES; i++) {
            all.add(new AbortedTxn(i, 10 * i, 10 * i + 5, 10 * i + 6));
            index.append(all.getLast());
        }
    }

    @AfterEach
    void closeIndex() throws IOException {
        index.close();
    }

    @Test
    void readsEveryEntryFromTheOffsetOnAndFewBeforeIt() {
        for (int first = 0; first < ENTRIES; first++) {
            List<AbortedTxn> read = readFrom(all.get(first).lastOffset());

            assertThat(read.size()).isBetween(ENTRIES - first, ENTRIES - first + 122);
            assertThat(read).isEqualTo(all.subList(ENTRIES - read.size(), ENTRIES));
        }
    }

    @Test
    void stopsWhenTheReaderHasEnough() {
        List<AbortedTxn> read = new ArrayList<>();

        assertThat(TransactionIndexReader.readFrom(index, 0, entry -> read.add(entry) && read.size() == 130))
                .isTrue();

        assertThat(read).isEqualTo(all.subList(0, 130));
    }

    @Test
    void anEntryWithTooLowOffsetsHidesNoOther() throws IOException {
        overwrite(ENTRIES / 2, ByteBuffer.allocate(ENTRY_BYTES).putLong(Short.BYTES + 2 * Long.BYTES, 1));

        assertThat(readFrom(all.get(10).lastOffset())).contains(all.get(10));
    }

    @Test
    void aPageOfZerosHidesNoOtherEntry() throws IOException {
        overwrite(ENTRIES / 2 - 60, ByteBuffer.allocate(4096));

        assertThat(readFrom(all.get(10).lastOffset())).contains(all.get(10));
    }

    @Test
    void anUnknownVersionFails() throws IOException {
        overwrite(3, ByteBuffer.allocate(Short.BYTES).putShort(0, (short) 1));

        assertThatThrownBy(() -> readFrom(0)).isInstanceOf(KafkaException.class).hasMessageContaining("version");
    }

    @Test
    void aFileThatHasLostEntriesFails() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate((ENTRIES - 1) * ENTRY_BYTES);
        }

        assertThatThrownBy(() -> readFrom(0)).isInstanceOf(KafkaException.class).hasMessageContaining("shorter");
    }

    @Test
    void aRemovedFileIsStillRead() throws IOException {
        Files.delete(file);

        assertThat(readFrom(0)).isEqualTo(all);
    }

    @Test
    void readsWhatATruncationHasLeftAlsoAfterReopening() throws IOException {
        index.truncateTo(all.get(500).lastOffset());
        assertThat(readFrom(0)).isEqualTo(all.subList(0, 500));

        index.close();
        assertThat(readFrom(0)).isEmpty();

        index = new TransactionIndex(0, file.toFile());
        assertThat(readFrom(0)).isEqualTo(all.subList(0, 500));
    }

    private List<AbortedTxn> readFrom(long offset) {
        List<AbortedTxn> read = new ArrayList<>();
        assertThat(TransactionIndexReader.readFrom(index, offset, entry -> !read.add(entry)))
                .isFalse();
        return read;
    }

    private void overwrite(long entry, ByteBuffer bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(bytes, entry * ENTRY_BYTES);
        }
    }
}
