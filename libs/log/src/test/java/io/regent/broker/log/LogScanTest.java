package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.record.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogScanTest {

    @Test
    void theZerosOfAPreallocatedSegmentAreNotRead(@TempDir Path logDir) throws IOException {
        PartitionLog log = new LogFixture(logDir).open(config("preallocate", "true", "segment.bytes", "65536"));
        append(log, "a", "b");
        LogScan scan = new LogScan(() -> log, 4096);

        assertThat(scan.next().records()).extracting(Record::offset).containsExactly(0L, 1L);
        assertThat(scan.next().sizeInBytes()).isZero();
    }
}
