package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.network.NetworkSettings;
import io.regent.broker.replica.control.ReplicaManager;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * Derives the settings of a broker's parts from its configuration, and updates them when a dynamic key changes.
 * Stateless.
 */
public final class PartSettings {
    private PartSettings() {}

    static NetworkSettings network(BrokerConfig current) {
        return NetworkSettings.of(
                current, current.listeners(), current.interBrokerListenerName(), current.controlPlaneListenerName());
    }

    public static LogManagerSettings logs(BrokerConfig fixed, AbstractConfig current) {
        LogManagerSettings settings = LogManagerSettings.from(current);
        return fixed.hasBrokerRole() ? settings : settings.withoutLogDirs();
    }

    static void follow(BrokerConfig fixed, DynamicConfig dynamic, KafkaScheduler scheduler, LogManager logs) {
        dynamic.addListener(
                now -> scheduler.resizeThreadPool(now.effective().getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG)));
        dynamic.addListener(now -> logs.reconfigure(logs(fixed, now.effective())));
    }

    static void follow(DynamicConfig dynamic, ReplicaManager replicas) {
        dynamic.addListener(now -> {
            replicas.fetchers().resize(now.effective().getInt(ReplicationConfigs.NUM_REPLICA_FETCHERS_CONFIG));
            replicas.throttles()
                    .limitTo(
                            now.rate(QuotaConfigs.LEADER_REPLICATION_THROTTLED_RATE_CONFIG),
                            now.rate(QuotaConfigs.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG));
            replicas.throttles()
                    .limitCopyingTo(now.rate(QuotaConfigs.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND_CONFIG));
        });
    }
}
