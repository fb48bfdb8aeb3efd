package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.lifecycle.WatchedScheduler;
import io.regent.broker.log.manager.BackgroundScrubber;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.replica.TopicTraffic;
import io.regent.common.ExpiryClock;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.util.KafkaScheduler;

/** A node's logs, the metrics of their traffic, and the scheduler of background work. */
record Storage(KafkaScheduler scheduler, TopicTraffic traffic, LogManager logs) {

    /** Locks the log directories. {@link ReplicaAssembly} opens the logs in them later. */
    static Storage lock(BrokerConfig config, ShutdownStack parts, Time clock, ExpiryClock timeOfDay) {
        KafkaScheduler scheduler = new WatchedScheduler(config.getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG));
        scheduler.startup();
        parts.push("scheduler", scheduler::shutdown);
        TopicTraffic traffic = parts.keep("topic metrics", new TopicTraffic());
        LogManager logs = new LogManager(PartSettings.logs(config, config), clock, timeOfDay, scheduler, traffic);
        parts.push("logs", logs);
        logs.reserve().keep(config.getLong(RegentConfigs.DISK_RESERVE_BYTES_CONFIG));
        logs.producerBudget().setHeapPercent(config.getInt(RegentConfigs.PRODUCER_STATE_HEAP_PERCENT_CONFIG));
        logs.recordHeapLimit().setPercent(config.getInt(RegentConfigs.RECORD_HEAP_PERCENT_CONFIG));
        return new Storage(scheduler, traffic, logs);
    }

    /** Applies the dynamic settings to the scheduler and the logs, now and after each change. */
    void follow(BrokerConfig fixed, DynamicConfig dynamic) {
        dynamic.addListener(
                now -> scheduler.resizeThreadPool(now.effective().getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG)));
        dynamic.addListener(now -> logs.reconfigure(PartSettings.logs(fixed, now.effective())));
    }

    /** Starts to verify the logs in the background, once they are open. */
    void startScan(DynamicConfig dynamic, ShutdownStack parts) {
        BackgroundScrubber scan = parts.keep("scan of the logs", new BackgroundScrubber());
        dynamic.addListener(now -> scan.setRate(now.effective().getLong(DynamicKeys.LOG_SCAN_BYTES_PER_SECOND)));
        scan.start(logs);
    }

    boolean isStalled() {
        return !logs.stalls().stalled().isEmpty();
    }
}
