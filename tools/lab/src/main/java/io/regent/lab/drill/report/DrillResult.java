package io.regent.lab.drill.report;

import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.RecordAudit;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.group.GroupVerdict;
import java.util.List;
import java.util.Optional;

/**
 * The result of a drill.
 *
 * <p>In the JSON, {@code workload.acks} is the string {@code all} or {@code 1}, and applies only to the drill's own
 * producer.
 *
 * @param cluster description of the cluster
 * @param security how the drill's connections were secured; empty for plaintext
 * @param workload what was written
 * @param rounds the faults, in order
 * @param longestGapsNanos for each partition, the longest time between two acknowledged writes around any of the faults
 * @param verdict the check of the records
 * @param consumed distinct records that the consumer group received
 * @param transfers the check of the transactional load, if there was one
 * @param groups the check of the groups of the consumer protocol, if there were any
 * @param applications what the clients of each profile saw
 */
public record DrillResult(
        String cluster,
        Optional<String> security,
        DrillWorkload workload,
        List<RoundResult> rounds,
        List<Long> longestGapsNanos,
        RecordAudit verdict,
        long consumed,
        Optional<TransferVerdict> transfers,
        Optional<GroupVerdict> groups,
        List<ApplicationResult> applications) {
    public long longestGapNanos() {
        return longestGapsNanos.stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /** The median over all rounds of the longest gap in any partition. */
    public long medianGapNanos() {
        return RoundResult.medianGapNanos(rounds);
    }

    public boolean recovered() {
        return rounds.stream().allMatch(RoundResult::recovered);
    }

    /** The outcome of each fault. */
    public List<Judgement> judgements() {
        return Judgement.of(rounds);
    }

    public boolean asExpected() {
        return judgements().stream().allMatch(Judgement::asExpected);
    }

    /**
     * Whether no acknowledged record is lost, the log holds no foreign records, idempotence held, transactions and
     * groups passed their checks, and the cluster always recovered.
     */
    public boolean unharmed() {
        return verdict.nothingLost()
                && verdict.foreign() == 0
                && !breaksIdempotence()
                && transfers.map(TransferVerdict::passed).orElse(true)
                && groups.map(GroupVerdict::passed).orElse(true)
                && recovered();
    }

    /** Whether records were duplicated or reordered, although their producer is idempotent. */
    boolean breaksIdempotence() {
        return workload.acks().isIdempotent() && (verdict.duplicated() > 0 || verdict.reordered() > 0);
    }

    /** Whether the cluster is unharmed, and behaved as expected. */
    public boolean passed() {
        return unharmed() && asExpected();
    }
}
