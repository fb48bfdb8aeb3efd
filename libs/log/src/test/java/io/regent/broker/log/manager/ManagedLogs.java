package io.regent.broker.log.manager;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/**
 * A log manager of a test, with the directories a and b, that can be stopped and started again. Its cleaner has no
 * threads.
 */
public final class ManagedLogs implements AutoCloseable {
    public final FakeTime time;
    public final Map<String, String> brokerConfig = new HashMap<>();
    public final Properties topicConfig = new Properties();
    public final Set<TopicPartition> onlyReplicas = new HashSet<>();
    public FakeScheduler scheduler;
    public LogManager manager;

    private final Path root;

    public ManagedLogs(Path root, FakeTime time) {
        this.root = root;
        this.time = time;
        brokerConfig.put("log.dirs", dir("a") + "," + dir("b"));
        brokerConfig.put("log.cleaner.enable", "false");
        brokerConfig.put("transaction.partition.verification.enable", "false");
    }

    public String dir(String name) {
        return root.resolve(name).toString();
    }

    public void start() {
        scheduler = new FakeScheduler(time);
        manager = new LogManager(
                LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, brokerConfig, false)),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> topicConfig, onlyReplicas::contains, (dir, lost) -> {});
    }

    public PartitionLog log(TopicPartition topicPartition) {
        return manager.getOrCreate(topicPartition, Optional.empty(), true);
    }

    /** Leaves the files as a killed process does. */
    public void crash() {
        manager.stopWriting();
        manager.close();
    }

    @Override
    public void close() {
        manager.close();
    }
}
