package io.regent.lab.drill.load;

import java.util.List;

/**
 * The comparison of a drill's acknowledged records with the log.
 *
 * @param acknowledged acknowledged records
 * @param unknown records without an acknowledgement
 * @param lost acknowledged records that are not in the log
 * @param lostByAllReplicas those of the lost records that a power cut removed from all replicas, so that no system
 *     could keep them
 * @param duplicated additional copies of records in the log
 * @param reordered records of the producer that stand in the log after a later record
 * @param foreign records in the log that this drill did not write there
 * @param lostSamples descriptions of some lost records that a replica still had
 */
public record RecordAudit(
        long acknowledged,
        Unknown unknown,
        long lost,
        long lostByAllReplicas,
        long duplicated,
        long reordered,
        long foreign,
        List<String> lostSamples) {
    /**
     * @param total the number of records without an acknowledgement
     * @param present how many of them are in the log nevertheless
     */
    public record Unknown(long total, long present) {}

    public boolean nothingLost() {
        return lost == 0;
    }
}
