package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.disk.DurableFiles;
import io.regent.broker.cluster.clock.NodeClock;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.log.scrub.LogScrubber;
import io.regent.broker.replica.TopicTraffic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogSegment;

/** Checks that logs which another release or Kafka has written raise no alarm. */
public final class SoundLogs {
    private SoundLogs() {}

    /** Dumps one log, or all for an empty name, and scans a copy. Their broker may be running, but idle. */
    public static void assertSound(Path logDir, String logName) throws Exception {
        Path copy = Files.createTempDirectory("scanned");
        try (Stream<Path> files = Files.walk(logDir, 1)) {
            for (Path file : files.skip(1).toList()) {
                String name = file.getFileName().toString();
                if (Files.isDirectory(file) && name.startsWith(logName)) {
                    StoredFiles.regent("dump", file.toString(), "--summary");
                    Files.createDirectory(copy.resolve(name));
                    for (Path part : DurableFiles.list(file)) {
                        if (!part.toString().endsWith(".tmp")) {
                            Files.copy(part, copy.resolve(name).resolve(part.getFileName()));
                        }
                    }
                } else if (name.endsWith("-checkpoint") || name.endsWith("cleanshutdown")) {
                    Files.copy(file, copy.resolve(name));
                }
            }
            assertThat(copy.resolve(logName)).isDirectory();
            scan(copy);
            // The copy now has the files that this version leaves at a clean shutdown.
            for (Path log : DurableFiles.list(copy)) {
                if (Files.isDirectory(log)) {
                    StoredFiles.regent("dump", log.toString(), "--summary");
                }
            }
        } finally {
            Utils.delete(copy.toFile());
        }
    }

    private static void scan(Path logDir) throws InterruptedException {
        Map<String, String> keys =
                Map.of("log.dirs", logDir.toString(), "log.cleaner.enable", "false", "log.retention.ms", "-1");
        var settings = LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, keys, false));
        KafkaScheduler scheduler = new KafkaScheduler(1);
        scheduler.startup();
        try (TopicTraffic traffic = new TopicTraffic();
                LogManager logs = new LogManager(settings, Time.SYSTEM, new NodeClock(), scheduler, traffic)) {
            logs.startup(topic -> new Properties(), _ -> false, (dir, lost) -> {});
            for (PartitionLog log : logs.allLogs()) {
                List<LogSegment> before = List.copyOf(log.store().segments().values());
                LogScrubber.run(log, 0, Long.MAX_VALUE, bytes -> {});
                assertThat(log.damage().isSound()).as("%s is sound", log).isTrue();
                assertThat(log.store().segments().values())
                        .as("segments whose indexes were kept")
                        .containsExactlyElementsOf(before);
            }
        } finally {
            scheduler.shutdown();
        }
    }
}
