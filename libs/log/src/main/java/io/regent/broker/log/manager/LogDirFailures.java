package io.regent.broker.log.manager;

import org.apache.kafka.storage.internals.log.LogDirFailureChannel;

/** Kafka's record of the log directories that failed, which can also refuse all directories at once. Thread-safe. */
final class LogDirFailures extends LogDirFailureChannel {
    private volatile boolean refusesAll;

    LogDirFailures(int dirs) {
        super(Math.max(1, dirs));
    }

    /** Makes every directory count as offline, without reporting a failure. */
    void refuseAll() {
        refusesAll = true;
    }

    @Override
    public boolean hasOfflineLogDir(String dir) {
        return refusesAll || super.hasOfflineLogDir(dir);
    }
}
