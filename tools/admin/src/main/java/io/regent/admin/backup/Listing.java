package io.regent.admin.backup;

import java.util.List;
import java.util.Map;

/**
 * What one stopped broker's disks hold. The names of the components are part of the file's format.
 *
 * @param restoreId the restore during which the logs were listed
 * @param brokerSequence the number from which the broker's id was generated; 0 for a configured id
 * @param defaults the retention and cleanup policy in the broker's properties, under the keys of a topic
 */
public record Listing(
        String clusterId,
        String restoreId,
        int broker,
        int brokerSequence,
        Map<String, String> defaults,
        List<Log> logs) {

    /**
     * @param topicId empty if the log has none
     * @param leaderEpoch the last one that the broker will keep when it recovers the log, or -1
     * @param endOffset likewise
     * @param keptMs the age of the first segment when the broker last ran; a shorter retention would delete it
     * @param keptBytes the size of the later segments; a smaller retention would delete the first one
     * @param compacted whether the cleaner has worked on the log
     */
    public record Log(
            String topic,
            int partition,
            String topicId,
            int leaderEpoch,
            long endOffset,
            long keptMs,
            long keptBytes,
            boolean compacted) {}
}
