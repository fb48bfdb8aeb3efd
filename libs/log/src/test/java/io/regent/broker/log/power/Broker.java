package io.regent.broker.log.power;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.log.recovery.LogLoader;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.slf4j.LoggerFactory;

/** The log manager of one broker process, with the directories a and b. Its background tasks run only on demand. */
final class Broker {
    static final TopicPartition PARTITION = new TopicPartition("t", 0);
    static final Uuid TOPIC_ID = new Uuid(1, 2);

    private static final LogManagerSettings DEFAULTS = LogManagerSettings.from(new AbstractConfig(
            AbstractKafkaConfig.CONFIG_DEF,
            Map.of(
                    "log.cleaner.enable",
                    "false",
                    "log.cleaner.io.buffer.size",
                    "8192",
                    "log.segment.delete.delay.ms",
                    "1000"),
            false));

    final FakeTime time = new FakeTime(LogFixture.START_MS);
    final FakeScheduler scheduler;
    final LogManager manager;

    /** What the loader has logged during the start. */
    final List<String> warnings;

    Broker(Path root, Properties topicConfig) {
        List<File> dirs = List.of(root.resolve("a").toFile(), root.resolve("b").toFile());
        scheduler = new FakeScheduler(time);
        manager = new LogManager(
                new LogManagerSettings(
                        dirs,
                        1,
                        1,
                        DEFAULTS.defaultLogConfig(),
                        DEFAULTS.intervals(),
                        DEFAULTS.producers(),
                        DEFAULTS.cleaner()),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        Logger loader = (Logger) LoggerFactory.getLogger(LogLoader.class.getPackageName());
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        loader.addAppender(events);
        try {
            manager.startup(topic -> topicConfig, _ -> false, (dir, lost) -> {});
        } finally {
            loader.detachAppender(events);
        }
        warnings = events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** The partition's log, which is created if it is missing. */
    PartitionLog log() {
        return manager.getLog(PARTITION).orElseGet(() -> manager.getOrCreate(PARTITION, Optional.of(TOPIC_ID), false));
    }

    void kill() {
        manager.stopWriting();
        manager.close();
    }
}
