package io.regent.broker.log.reader;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.record.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequentialLogReaderTest {

    @Test
    void theZerosOfAPreallocatedSegmentAreNotRead(@TempDir Path logDir) throws IOException {
        PartitionLog log = new LogFixture(logDir).open(config("preallocate", "true", "segment.bytes", "65536"));
        append(log, "a", "b");
        SequentialLogReader scan = new SequentialLogReader(() -> log, 4096);

        assertThat(scan.next().records()).extracting(Record::offset).containsExactly(0L, 1L);
        assertThat(scan.next().sizeInBytes()).isZero();
    }
}
