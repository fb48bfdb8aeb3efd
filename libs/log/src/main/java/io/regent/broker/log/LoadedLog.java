package io.regent.broker.log;

import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * Where a log stands once its files are loaded.
 *
 * @param isClean whether the log was closed cleanly
 * @param isRebuilt whether recovery has written to any file of a segment
 * @param hasChanged whether loading has rebuilt or preallocated files, which closing must then trim and flush
 */
public record LoadedLog(
        long logStartOffset,
        long recoveryPoint,
        LogOffsetMetadata end,
        Optional<LogOffsetMetadata> resumePoint,
        boolean isClean,
        boolean isRebuilt,
        boolean hasChanged) {}
