package io.regent.broker.standby;

import java.util.List;

/**
 * The records that a complete compaction would leave of a log, in their order.
 *
 * @param endOffset the offset after the last batch that was read
 */
public record CompactedLog(List<KeptRecord> records, long endOffset) {}
