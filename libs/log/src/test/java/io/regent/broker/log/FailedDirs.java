package io.regent.broker.log;

import io.regent.broker.log.directory.LogDirFailureListener;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;

/** Records which failed directories a log manager reports. */
public final class FailedDirs implements LogDirFailureListener {
    public final Map<String, Set<TopicPartition>> lost = new ConcurrentHashMap<>();
    public final AtomicInteger noneLeft = new AtomicInteger();

    @Override
    public void logDirFailed(String logDir, Set<TopicPartition> partitions) {
        if (lost.put(logDir, partitions) != null) {
            throw new AssertionError(logDir + " failed twice");
        }
    }

    @Override
    public void noLogDirLeft() {
        noneLeft.incrementAndGet();
    }
}
