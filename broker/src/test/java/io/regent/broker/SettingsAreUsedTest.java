package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.broker.api.config.TieringSupport;
import io.regent.broker.api.config.TopicConfigs;
import io.regent.broker.client.SocketSettings;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.network.NetworkSettings;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.testing.MainClasses;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;

/** Goes on where {@link EveryKeyTest} ends: what was read into a class of settings is used. */
@AnalyzeClasses(packages = "io.regent.broker", importOptions = MainClasses.class)
class SettingsAreUsedTest {
    /** The member of {@link LogConfig} through which each key of a topic acts. */
    private static final Map<String, String> OF_TOPICS = Map.ofEntries(
            Map.entry("segment.bytes", "segmentSize"),
            Map.entry("segment.ms", "maxSegmentMs"),
            Map.entry("segment.jitter.ms", "randomSegmentJitter"),
            Map.entry("segment.index.bytes", "maxIndexSize"),
            Map.entry("flush.messages", "flushInterval"),
            Map.entry("flush.ms", "flushMs"),
            Map.entry("retention.bytes", "retentionSize"),
            Map.entry("retention.ms", "retentionMs"),
            Map.entry("max.message.bytes", "maxMessageSize"),
            Map.entry("index.interval.bytes", "indexInterval"),
            Map.entry("file.delete.delay.ms", "fileDeleteDelayMs"),
            Map.entry("delete.retention.ms", "deleteRetentionMs"),
            Map.entry("min.compaction.lag.ms", "compactionLagMs"),
            Map.entry("max.compaction.lag.ms", "maxCompactionLagMs"),
            Map.entry("min.cleanable.dirty.ratio", "minCleanableRatio"),
            Map.entry("cleanup.policy", "compact"),
            Map.entry("min.insync.replicas", "minInSyncReplicas"),
            Map.entry("compression.type", "compression"),
            Map.entry("compression.gzip.level", "compression"),
            Map.entry("compression.lz4.level", "compression"),
            Map.entry("compression.zstd.level", "compression"),
            Map.entry("preallocate", "preallocate"),
            Map.entry("message.timestamp.type", "messageTimestampType"),
            Map.entry("message.timestamp.difference.max.ms", "messageTimestampBeforeMaxMs"),
            Map.entry("message.timestamp.before.max.ms", "messageTimestampBeforeMaxMs"),
            Map.entry("message.timestamp.after.max.ms", "messageTimestampAfterMaxMs"),
            Map.entry("leader.replication.throttled.replicas", "leaderReplicationThrottledReplicas"),
            Map.entry("follower.replication.throttled.replicas", "followerReplicationThrottledReplicas"),
            Map.entry("message.downconversion.enable", "messageDownConversionEnable"));

    private static final List<String> OF_THE_CONTROLLER = List.of("unclean.leader.election.enable");
    private static final List<String> REFUSED =
            List.of("remote.storage.enable", "remote.log.copy.disable", "remote.log.delete.on.disable");
    private static final List<String> WITHOUT_EFFECT =
            List.of("local.retention.ms", "local.retention.bytes", "message.format.version");

    @ArchTest
    static void everyKeyOfATopicIsUsedOrRefusedOrListed(JavaClasses classes) {
        assertThat(Stream.of(OF_TOPICS.keySet(), OF_THE_CONTROLLER, REFUSED, WITHOUT_EFFECT)
                        .<String>flatMap(Collection::stream))
                .containsExactlyInAnyOrderElementsOf(LogConfig.configNames());
        Set<String> used = new HashSet<>(used(LogConfig.class, classes));
        used.addAll(used(LogConfig.class, new ClassFileImporter().importClasses(LogSegment.class)));
        assertThat(used).containsAll(OF_TOPICS.values());
        TopicConfigs topics = new TopicConfigs(
                () -> LogManagerSettings.from(BrokerConfig.fromMap(Map.of("zookeeper.connect", "127.0.0.1:2181"))),
                CompletableFuture::new);
        REFUSED.forEach(key -> assertThat(topics.check(Map.of(key, "true"), TieringSupport.NOT_ASKED)
                        .message())
                .contains(key));
    }

    @ArchTest
    static void everySettingOfABrokerIsUsed(JavaClasses classes) {
        Stream.of(NetworkSettings.class, ReplicaSettings.class, SocketSettings.class, LogManagerSettings.class)
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .filter(Class::isRecord)
                .forEach(
                        type -> assertThat(Stream.of(type.getRecordComponents()).map(RecordComponent::getName))
                                .as(type.getName())
                                .isSubsetOf(used(type, classes)));
        assertThat(used(CleanerConfig.class, classes))
                .contains(
                        "numThreads",
                        "dedupeBufferSize",
                        "dedupeBufferLoadFactor",
                        "ioBufferSize",
                        "maxIoBytesPerSecond",
                        "backoffMs",
                        "enableCleaner");
    }

    /** The members of a class that are accessed, other than by its own constructors and accessors. */
    private static Set<String> used(Class<?> settings, JavaClasses classes) {
        return classes.stream()
                .flatMap(each -> each.getAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().isEquivalentTo(settings))
                .filter(access -> !access.getOriginOwner().isEquivalentTo(settings)
                        || !(access.getOrigin().isConstructor()
                                || access.getOrigin().getName().equals(access.getName())))
                .map(access -> access.getName())
                .collect(Collectors.toSet());
    }
}
