package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.controller.RemoteCluster;
import io.regent.broker.cluster.feature.FeatureMirror;
import io.regent.broker.cluster.feature.OrphanConverter;
import io.regent.broker.cluster.feature.RetirementReporter;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.coordination.GroupLeadership;
import io.regent.broker.coordination.MetadataGroupContext;
import io.regent.broker.coordination.ReplicaOffsetsTopic;
import io.regent.broker.coordination.TransactionService;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.standby.StandbyLogs;
import io.regent.broker.standby.StandbyMetrics;
import io.regent.broker.txn.ProducerIds;
import io.regent.common.EssentialThreads;
import io.regent.common.ExpiryClock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** Assembles the coordinators of groups and transactions, which store their state in the broker's replicas. */
record CoordinatorAssembly(
        BrokerConfig config,
        ShutdownStack parts,
        Member self,
        ReplicaManager replicas,
        InitialState initial,
        ExpiryClock timeOfDay) {

    record Coordinators(LocalGroupCoordinator groups, TransactionService transactions, StandbyLogs standby) {}

    Coordinators start(
            Configuration configuration,
            FeatureMirror features,
            UnannouncedTopics unannounced,
            Optional<Authorizer> authorizer,
            RemoteCluster remote,
            Metrics sensors,
            HealthFindings findings) {
        StandbyLogs standby = startStandby();
        LocalGroupCoordinator groups = startGroups(standby, unannounced, authorizer, sensors);
        TransactionService transactions = startTransactions(standby, groups, remote);
        findings.warningsFrom(() -> Stream.concat(groups.budgets().stream(), Stream.of(transactions.budget()))
                .flatMap(budget -> budget.warning(self.name()).stream())
                .toList());
        configuration.dynamic().addListener(now -> groups.settings().follow(now.effective()));
        if (config.hasBrokerRole()) {
            configuration.feeds().groupSettings(groups.settings());
        }
        var session = self.cluster().session();
        parts.push("conversion of groups", new RetirementReporter(self.id(), session, features, groups));
        parts.push("conversion of orphaned groups", new OrphanConverter(session, features, groups.orphans()));
        return new Coordinators(groups, transactions, standby);
    }

    private StandbyLogs startStandby() {
        StandbyLogs standby = new StandbyLogs(
                replicas.partitions()::log,
                StandbyLogs.withinHeap(config.getLong(RegentConfigs.COORDINATOR_STANDBY_MAX_BYTES_CONFIG)),
                Time.SYSTEM);
        parts.push("coordinator standby", standby);
        parts.push("coordinator standby metrics", new StandbyMetrics(standby));
        return standby;
    }

    private LocalGroupCoordinator startGroups(
            StandbyLogs standby, UnannouncedTopics unannounced, Optional<Authorizer> authorizer, Metrics sensors) {
        var context = new MetadataGroupContext(
                self.metadata(),
                unannounced,
                authorizer,
                lastUseMs -> self.cluster().znodes().storedTopics(lastUseMs, config.deleteTopicEnable()));
        LocalGroupCoordinator groups = new LocalGroupCoordinator(
                self.id(),
                new GroupSettings(config, KeysWithoutEffect::hasEffect),
                new ReplicaOffsetsTopic(replicas.partitions(), replicas.appends()),
                standby,
                sensors,
                KafkaYammerMetrics.defaultRegistry(),
                timeOfDay,
                context);
        parts.push("group coordinator", groups);
        // Kafka's classes start the coordinator's event and timer threads, so they are found and watched by name.
        EssentialThreads.current().watchStarted("group-coordinator-", () -> true);
        groups.start(initial::groupPartitions);
        replicas.leadershipListeners().add(new GroupLeadership(groups));
        self.metadata().addListener((now, deleted) -> groups.onPartitionsDeleted(List.copyOf(deleted)));
        return groups;
    }

    private TransactionService startTransactions(
            StandbyLogs standby, LocalGroupCoordinator groups, RemoteCluster remote) {
        TransactionService transactions = new TransactionService(
                config,
                new TransactionService.Environment(
                        self.id(),
                        self.outgoing(),
                        initial.transactionPartitions(),
                        replicas,
                        standby,
                        self.metadata(),
                        groups.requests(),
                        timeOfDay,
                        new ProducerIds(remote::reserveProducerIds),
                        topic -> self.cluster().znodes().remainingPartitions(topic, config.deleteTopicEnable())));
        parts.push("transaction coordinator", transactions);
        transactions.start();
        if (config.hasBrokerRole()) {
            // Metadata comes from a controller that knows this broker, and can therefore give it ids.
            self.metadata()
                    .addListener((now, deleted) -> transactions.producerIds().reserveFirst());
        }
        replicas.leadershipListeners().add(transactions);
        return transactions;
    }
}
