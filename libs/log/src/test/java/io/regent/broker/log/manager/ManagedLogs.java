package io.regent.broker.log.manager;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/**
 * A log manager of a test, with the directories a and b, that can be stopped and started again. Its cleaner has no
 * threads.
 */
final class ManagedLogs implements AutoCloseable {
    final FakeTime time;
    final Map<String, String> brokerConfig = new HashMap<>();
    final Properties topicConfig = new Properties();
    FakeScheduler scheduler;
    LogManager manager;

    private final Path root;

    ManagedLogs(Path root, FakeTime time) {
        this.root = root;
        this.time = time;
        brokerConfig.put("log.dirs", dir("a") + "," + dir("b"));
        brokerConfig.put("log.cleaner.enable", "false");
        brokerConfig.put("transaction.partition.verification.enable", "false");
    }

    String dir(String name) {
        return root.resolve(name).toString();
    }

    void start() {
        scheduler = new FakeScheduler(time);
        manager = new LogManager(
                LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, brokerConfig, false)),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> topicConfig, (dir, lost) -> {});
    }

    PartitionLog log(TopicPartition topicPartition) {
        return manager.getOrCreate(topicPartition, Optional.empty(), true);
    }

    /** Leaves the files as a killed process does. */
    void crash() {
        manager.stopWriting();
        manager.close();
    }

    @Override
    public void close() {
        manager.close();
    }
}
