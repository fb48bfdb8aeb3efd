package io.regent.it.random;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.random.Placement.Disk;
import io.regent.it.random.Placement.Use;
import io.regent.it.random.Situation.Program;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.HoldZnode;
import io.regent.testing.ShippedAlerts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Checks that a cluster does all that its {@link Situation} allows. One thread. */
final class Inspection implements AutoCloseable {
    private final UnluckyCluster cluster;
    private final List<Placement> partitions;
    private final Journal journal;
    private final Violations violations;
    private final StoredStates states;
    private final Probes probes;
    private final ClientThreads threads;
    private final List<RackConsumer> consumers;
    private final ElectionWatch elections = new ElectionWatch();

    Inspection(UnluckyCluster cluster, List<Placement> partitions, Journal journal, Violations violations) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.journal = journal;
        this.violations = violations;
        this.states = new StoredStates(cluster.nodes()::zooKeeper);
        this.probes = new Probes(cluster.nodes());
        this.threads = new ClientThreads(journal);
        this.consumers = Setup.BROKERS.stream()
                .map(broker -> threads.start(consumerIn(Setup.rackOf(broker))))
                .toList();
    }

    private RackConsumer consumerIn(String rack) {
        return new RackConsumer(
                cluster.nodes().bootstrap(),
                rack,
                lasting(partitions).stream().map(Placement::id).toList());
    }

    void check(Situation now) throws InterruptedException {
        if (!now.promisesService()) {
            writeOnce();
            return;
        }
        // The first two checks also wait until the brokers have noticed the situation.
        violations.expectNone(
                "regent health is wrong about", () -> cluster.health().misstatements(now));
        violations.expectNone("Leaders or ISRs do not recover", () -> unsettled(now));
        // The quiet time begins here, so that it passes during the other checks.
        elections.restart();
        journal.require(() -> {
            observeElections();
            return Optional.empty();
        });
        // Some effects begin only with a write: a follower without room stays in its ISR until it lags.
        checkService(now);
        List<Placement> working = checkService(now);
        if (now.promisesRightTimes()) {
            violations.expectNone("A wrong clock reaches records", () -> {
                // A broker that has just started may not have heard from the others yet.
                write(List.copyOf(probes.wrongTimes(working).keySet()));
                return probes.wrongTimes(working).entrySet();
            });
        }
        violations.expectNone("Overdue records stay", () -> overdue(now, working));
        violations.expectNone(
                "Fetches get errors, for which some clients drop all partitions", () -> failedFetches(now));
        violations.expectNone("regent health does not say why writes are refused", () -> {
            Set<Placement> refusing = write(partitions).keySet();
            return refusing.isEmpty() ? List.of() : cluster.health().unexplained(now, refusing);
        });
        if (now.promisesSteadyLeaders()) {
            violations.expectNone("Leaders are elected although nothing changes", this::observeElections);
        }
        journal.note(
                "    %d of %d partitions had to work, and took writes".formatted(working.size(), partitions.size()));
    }

    /** Checks that a repaired cluster has all its records, and no trace of its troubles. */
    void audit() throws InterruptedException {
        violations.expectNone("Marks or holds remain", this::marksAndHolds);
        violations.expectNone("Shipped alerts fire", () -> ShippedAlerts.firingOn(cluster.scrape()));
        try (ClientThreads own = new ClientThreads(journal)) {
            List<RackConsumer> fresh = List.of(own.start(consumerIn("no rack")));
            violations.expectNone("Acknowledged records are lost", () -> unread(fresh, partitions));
        }
    }

    /**
     * Writes without expecting anything. A leader that dies right afterwards leaves followers with an old high
     * watermark.
     */
    void writeOnce() throws InterruptedException {
        journal.require(() -> {
            write(partitions.reversed());
            return Optional.empty();
        });
    }

    /** Returns the partitions that must work and have taken a write. */
    private List<Placement> checkService(Situation now) throws InterruptedException {
        List<Placement> written = new ArrayList<>();
        violations.expectNone("Partitions that could work take no writes", () -> {
            List<Placement> due = new ArrayList<>();
            for (Placement partition : partitions) {
                if (!written.contains(partition)
                        && now.mustWork(partition, electable(now, partition, stateOf(partition)))) {
                    due.add(partition);
                }
            }
            Map<Placement, Errors> refused = write(due);
            due.removeAll(refused.keySet());
            written.addAll(due);
            return refused.entrySet();
        });
        violations.expectNone("Running consumers starve", () -> unread(consumers, written));
        return written;
    }

    /** Returns the refusals. */
    private Map<Placement, Errors> write(List<Placement> targets) throws Exception {
        Map<Placement, Errors> errors = new LinkedHashMap<>();
        for (Placement partition : targets) {
            errors.put(partition, probes.write(partition, stateOf(partition).leader()));
        }
        errors.values().removeIf(error -> error == Errors.NONE);
        return errors;
    }

    private List<String> unsettled(Situation now) throws Exception {
        List<String> found = new ArrayList<>();
        for (Placement partition : partitions) {
            PartitionState state = stateOf(partition);
            List<Integer> isr = electable(now, partition, state);
            boolean isSettled = now.running().contains(state.leader())
                    && now.usable(partition).stream().map(Disk::broker).allMatch(isr::contains);
            if (!isSettled && (now.mustHaveLeader(isr) || now.running().containsAll(partition.brokers()))) {
                found.add(partition + " has " + state);
            }
        }
        return found;
    }

    private List<String> observeElections() throws Exception {
        Map<Placement, PartitionState> all = new LinkedHashMap<>();
        for (Placement partition : partitions) {
            all.put(partition, stateOf(partition));
        }
        return elections.observe(cluster.nodes().controller(), all, System.nanoTime());
    }

    private List<String> unread(List<RackConsumer> readers, List<Placement> written) {
        List<String> found = new ArrayList<>();
        for (RackConsumer reader : readers) {
            for (Placement partition : lasting(written)) {
                probes.acknowledged(partition).stream()
                        .filter(record -> !reader.hasRead(record))
                        .findFirst()
                        .ifPresent(
                                record -> found.add(reader + " lacks offset " + record.offset() + " of " + partition));
            }
        }
        return found;
    }

    private List<String> overdue(Situation now, List<Placement> working) throws IOException {
        List<String> found = new ArrayList<>();
        for (Placement partition : working) {
            for (Disk disk : now.usable(partition)) {
                if (partition.use() == Use.EXPIRING && cluster.disks().hasRecords(partition, disk)) {
                    found.add(partition.id() + " on " + disk);
                }
            }
        }
        return found;
    }

    private Set<Map.Entry<Placement, Errors>> failedFetches(Situation now) throws Exception {
        Map<Placement, Errors> errors = new LinkedHashMap<>();
        for (Placement partition : lasting(partitions)) {
            int leader = stateOf(partition).leader();
            if (now.running(Program.REGENT).contains(leader)) {
                errors.put(partition, probes.fetchAtEnd(partition, leader));
            }
        }
        errors.values().removeIf(error -> error == Errors.NONE);
        return errors.entrySet();
    }

    private List<String> marksAndHolds() throws Exception {
        List<String> found = new ArrayList<>();
        try (ZooKeeperView view = cluster.nodes().zooKeeper()) {
            if (view.client().exists(BrokerMarksZnode.PATH, false) != null) {
                // Each kind of mark is a list. The product's decoder might skip a kind that only an older release
                // writes.
                String marks = Utils.utf8(view.client().getData(BrokerMarksZnode.PATH, false, null));
                if (marks.replace("[]", "").contains("[")) {
                    found.add(marks);
                }
            }
            if (view.client().exists(HoldZnode.PARENT, false) != null) {
                found.addAll(view.client().getChildren(HoldZnode.PARENT, false));
            }
        }
        return found;
    }

    private PartitionState stateOf(Placement partition) throws Exception {
        return states.of(partition.id())
                .orElseThrow(() -> new IOException("The state of " + partition + " is unknown"));
    }

    /** The members of the ISR, unless the partition may stay without a leader because of a crash. */
    private List<Integer> electable(Situation now, Placement partition, PartitionState state) {
        if (!state.hasLeader() && now.mayAwaitSecondReplica(partition, cluster.crashed())) {
            return List.of();
        }
        return Setup.BROKERS.stream()
                .filter(broker -> state.isr().contains(broker))
                .toList();
    }

    private static List<Placement> lasting(List<Placement> all) {
        return all.stream().filter(partition -> partition.use() != Use.EXPIRING).toList();
    }

    @Override
    public void close() throws InterruptedException {
        try (states) {
            threads.close();
        }
    }
}
