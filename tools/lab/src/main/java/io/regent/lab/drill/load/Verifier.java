package io.regent.lab.drill.load;

import java.util.ArrayList;
import java.util.List;

/**
 * Compares the acknowledged records with the log.
 *
 * <p>Pure. A record without an acknowledgement may be in the log once or not at all; neither counts as an error.
 */
public final class Verifier {
    /** Enough to start a search; a drill that loses everything should not print everything. */
    private static final int MAX_SAMPLES = 20;

    private Verifier() {}

    public static RecordAudit verify(List<PartitionWrites> writes, ReadBack readBack) {
        long sent = 0;
        long acknowledged = 0;
        long unknownPresent = 0;
        long lost = 0;
        long lostByAllReplicas = 0;
        long duplicated = 0;
        long reordered = 0;
        List<String> samples = new ArrayList<>();
        for (PartitionWrites partition : writes) {
            sent += partition.sent();
            acknowledged += partition.acknowledged().cardinality();
            reordered += reordered(partition, readBack);
            for (int sequence = 0; sequence < partition.sent(); sequence++) {
                int copies = readBack.copiesOf(partition.partition(), sequence);
                boolean isAcknowledged = partition.acknowledged().get(sequence);
                duplicated += Math.max(0, copies - 1);
                if (isAcknowledged && copies == 0) {
                    lost++;
                    if (partition.destroyed().get(sequence)) {
                        lostByAllReplicas++;
                    } else if (samples.size() < MAX_SAMPLES) {
                        samples.add("record " + sequence + " of partition " + partition.partition());
                    }
                }
                if (!isAcknowledged && copies > 0) {
                    unknownPresent++;
                }
            }
        }
        return new RecordAudit(
                acknowledged,
                new RecordAudit.Unknown(sent - acknowledged, unknownPresent),
                lost,
                lostByAllReplicas,
                duplicated,
                reordered,
                readBack.foreign(),
                List.copyOf(samples));
    }

    /** How many records of the producer stand in the log after a later one. */
    private static long reordered(PartitionWrites partition, ReadBack readBack) {
        long reordered = 0;
        int latest = 0;
        for (int sequence = 0; sequence < partition.sent(); sequence++) {
            int place = partition.direct().get(sequence) ? 0 : readBack.placeOf(partition.partition(), sequence);
            if (place > 0 && place < latest) {
                reordered++;
            }
            latest = Math.max(latest, place);
        }
        return reordered;
    }
}
