package io.regent.lab.drill.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifierTest {
    private static final long RUN = 42;

    private final ReadBack log = new ReadBack(RUN);

    private static PartitionWrites writes(int partition, int sent, int... acknowledged) {
        BitSet set = new BitSet();
        for (int sequence : acknowledged) {
            set.set(sequence);
        }
        return new PartitionWrites(partition, sent, set, new BitSet(), new BitSet());
    }

    private void inLog(int partition, int... sequences) {
        for (int sequence : sequences) {
            log.found(partition, new DrillRecord(RUN, partition, sequence).encode());
        }
    }

    @Test
    void whatWasAcknowledgedAndIsThereIsFine() {
        inLog(0, 0, 1, 2);
        inLog(1, 0);
        RecordAudit verdict = Verifier.verify(List.of(writes(0, 3, 0, 1, 2), writes(1, 1, 0)), log);
        assertThat(verdict).isEqualTo(new RecordAudit(4, new RecordAudit.Unknown(0, 0), 0, 0, 0, 0, 0, List.of()));
        assertThat(verdict.nothingLost()).isTrue();
    }

    @Test
    void anAcknowledgedRecordThatIsNotThereIsLost() {
        inLog(3, 0);
        RecordAudit verdict = Verifier.verify(List.of(writes(3, 2, 0, 1)), log);
        assertThat(verdict.lost()).isEqualTo(1);
        assertThat(verdict.lostSamples()).containsExactly("record 1 of partition 3");
        assertThat(verdict.nothingLost()).isFalse();
    }

    @Test
    void aLossFromAllReplicasCountsApartIfTheRecordWasAcknowledgedAndNotWrittenAgain() {
        inLog(0, 0);
        PartitionWrites writes = writes(0, 4, 0, 1, 2);
        writes.destroyed().set(0);
        writes.destroyed().set(2, 4);
        RecordAudit verdict = Verifier.verify(List.of(writes), log);
        assertThat(verdict.lost()).isEqualTo(2);
        assertThat(verdict.lostByAllReplicas()).isEqualTo(1);
        assertThat(verdict.lostSamples()).containsExactly("record 1 of partition 0");
    }

    @Test
    void aRecordWithoutAnAcknowledgementIsNeitherLostNorADuplicate() {
        inLog(0, 0, 2);
        RecordAudit verdict = Verifier.verify(List.of(writes(0, 3, 0)), log);
        assertThat(verdict.lost()).isZero();
        assertThat(verdict.duplicated()).isZero();
        assertThat(verdict.unknown()).isEqualTo(new RecordAudit.Unknown(2, 1));
    }

    @Test
    void everyCopyBeyondTheFirstIsADuplicateAcknowledgedOrNot() {
        inLog(0, 0, 0, 0, 1, 1);
        RecordAudit verdict = Verifier.verify(List.of(writes(0, 2, 0)), log);
        assertThat(verdict.duplicated()).isEqualTo(3);
    }

    @Test
    void aRecordAfterALaterOneIsReordered() {
        inLog(0, 0, 2, 1, 3);
        assertThat(Verifier.verify(List.of(writes(0, 4, 0, 1, 2, 3)), log).reordered())
                .isEqualTo(1);
    }

    @Test
    void aRecordThatDidNotComeFromTheProducerHasNoOrder() {
        inLog(0, 0, 2, 1, 3);
        BitSet direct = new BitSet();
        direct.set(2);
        PartitionWrites writes = new PartitionWrites(0, 4, new BitSet(), direct, new BitSet());
        assertThat(Verifier.verify(List.of(writes), log).reordered()).isZero();
    }

    @Test
    void aRecordOfAnotherDrillOrPartitionIsForeign() {
        log.found(0, new DrillRecord(RUN + 1, 0, 0).encode());
        log.found(0, new DrillRecord(RUN, 1, 0).encode());
        log.found(0, new byte[] {1});
        log.found(0, null);
        inLog(0, 0);
        RecordAudit verdict = Verifier.verify(List.of(writes(0, 1, 0)), log);
        assertThat(verdict.foreign()).isEqualTo(4);
        assertThat(verdict.lost()).isZero();
    }

    @Test
    void samplesOfTheLostAreBounded() {
        BitSet all = new BitSet();
        all.set(0, 100_000);
        RecordAudit verdict =
                Verifier.verify(List.of(new PartitionWrites(0, 100_000, all, new BitSet(), new BitSet())), log);
        assertThat(verdict.lost()).isEqualTo(100_000);
        assertThat(verdict.lostSamples()).hasSize(20);
    }
}
