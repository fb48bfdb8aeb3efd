package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only records of a transaction that its coordinator has confirmed enter the log (KIP-890). */
class TransactionVerificationTest {
    private static final long PRODUCER = 7;

    @TempDir
    Path logDir;

    private PartitionLog log;

    @BeforeEach
    void openLog() {
        log = LogFixture.verifyingTransactions(logDir).open(config());
    }

    @Test
    void theFirstBatchNeedsAGuardAndLaterOnesDoNot() {
        assertThatThrownBy(() -> append(0, 0, VerificationGuard.SENTINEL)).isInstanceOf(InvalidTxnStateException.class);

        append(0, 0, verify(0, 0));
        assertThat(verify(1, 0)).isEqualTo(VerificationGuard.SENTINEL);
        append(1, 0, VerificationGuard.SENTINEL);

        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    /** KAFKA-14884: the transaction may have been aborted while the batch was on its way. */
    @Test
    void aGuardFromBeforeAMarkerCannotBeUsedAfterIt() {
        VerificationGuard guard = verify(0, 0);
        end(0);
        verify(0, 0);

        assertThatThrownBy(() -> append(0, 0, guard)).isInstanceOf(InvalidTxnStateException.class);
    }

    /** KAFKA-19690: an invalid state ends a client for good, an older epoch need not. */
    @Test
    void aProducerWithAnOlderEpochIsToldOfItsEpoch() {
        VerificationGuard guard = verify(0, 0);
        end(1);

        assertThatThrownBy(() -> append(0, 0, guard)).isInstanceOf(InvalidProducerEpochException.class);
    }

    /** KAFKA-14920: some clients abort the transaction when they are told of a gap. */
    @Test
    void aBatchBehindOneThatWasRefusedForAMomentIsToBeRepeated() {
        verify(0, 0);
        VerificationGuard guard = verify(1, 0);

        assertThatThrownBy(() -> append(1, 0, guard)).isInstanceOf(NotEnoughReplicasException.class);
        append(0, 0, guard);
        append(1, 0, VerificationGuard.SENTINEL);

        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aLateDuplicateOfTheLastTransactionDoesNotHoldUpTheNextOne() {
        append(0, 0, verify(0, 0));
        end(0);
        verify(0, 0);

        append(1, 0, verify(1, 0));

        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    private VerificationGuard verify(int sequence, int epoch) {
        return log.producers().startVerification(PRODUCER, sequence, (short) epoch);
    }

    private void append(int sequence, int epoch, VerificationGuard guard) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, PRODUCER, (short) epoch, sequence, LogFixture.record("key", "value"));
        log.appendAsLeader(records, LogFixture.EPOCH, AppendOrigin.CLIENT, guard);
    }

    private void end(int epoch) {
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                PRODUCER, (short) epoch, new EndTransactionMarker(ControlRecordType.ABORT, 0));
        log.appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL);
    }
}
