package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.metadata.BrokerRegistrationFencingChange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataLogTest {
    @TempDir
    private Path directory;

    private MetadataLog logWith(BrokerRegistrationFencingChange change) throws IOException {
        Files.write(
                directory.resolve("00000000000000000007.log"),
                new Snapshot(List.of(
                                new RegisterBrokerRecord(),
                                new BrokerRegistrationChangeRecord().setFenced(change.value())))
                        .encode());
        return new MetadataLog(Files.write(directory.resolve(Snapshot.fileName(7)), new byte[0]));
    }

    @Test
    void aRegisteredBrokerHasServedOnlyIfItWasUnfenced() throws IOException {
        assertThat(logWith(BrokerRegistrationFencingChange.FENCE).mayHaveServed())
                .isFalse();
        assertThat(logWith(BrokerRegistrationFencingChange.UNFENCE).mayHaveServed())
                .isTrue();
    }

    @Test
    void aLogWithoutItsBeginningMayHaveServed() throws IOException {
        MetadataLog log = logWith(BrokerRegistrationFencingChange.FENCE);
        Files.delete(log.snapshot());

        assertThat(log.mayHaveServed()).isTrue();
    }
}
