package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.bench.broker.StateRequest;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * Compares the last state that each broker received of each partition with ZooKeeper, so that no controller is fast by
 * sending wrong states.
 *
 * <p>One thread.
 */
final class ReceivedStateCheck {
    private static final int BATCH = 500;
    private static final int WINDOW = 4;

    private final Catalog catalog;
    private final List<BenchBroker> brokers;
    private int checked;
    private int wrong;
    private String firstWrong = "";

    /**
     * The results.
     *
     * @param checked how many received states were compared
     * @param wrong how many of them differ from ZooKeeper
     * @param firstWrong a description of the first one
     */
    record Result(int checked, int wrong, String firstWrong) {
        boolean passed() {
            return checked > 0 && wrong == 0;
        }
    }

    private ReceivedStateCheck(Catalog catalog, List<BenchBroker> brokers) {
        this.catalog = catalog;
        this.brokers = brokers;
    }

    /** Reads all states. The cluster must not change meanwhile. */
    static Result of(TestBed bed) {
        ReceivedStateCheck verification = new ReceivedStateCheck(bed.catalog(), bed.runningBrokers());
        verification.run(new InFlight(bed.client(), WINDOW));
        return new Result(verification.checked, verification.wrong, verification.firstWrong);
    }

    private void run(InFlight calls) {
        AtomicReference<BadZnodeException> bad = new AtomicReference<>();
        for (Catalog.Topic topic : catalog.topics()) {
            for (int from = 0; from < topic.partitions(); from += BATCH) {
                int first = from;
                int end = Math.min(from + BATCH, topic.partitions());
                List<Op> reads = new ArrayList<>(end - first);
                for (int p = first; p < end; p++) {
                    reads.add(Op.getData(PartitionStateZnode.path(new PartitionId(topic.name(), p))));
                }
                calls.multi(reads, results -> compare(topic, first, results, bad));
            }
        }
        calls.await();
        if (bad.get() != null) {
            throw new CommandFailure(
                    "the controller wrote an unreadable znode: " + bad.get().getMessage());
        }
    }

    /** Called on the client's event thread. */
    private synchronized void compare(
            Catalog.Topic topic, int first, List<OpResult> results, AtomicReference<BadZnodeException> bad) {
        for (int i = 0; i < results.size(); i++) {
            PartitionId partition = new PartitionId(topic.name(), first + i);
            if (results.get(i) instanceof OpResult.GetDataResult read) {
                try {
                    compare(
                            partition,
                            topic.first() + first + i,
                            PartitionStateZnode.decode(
                                    partition, read.getData(), read.getStat().getVersion()));
                } catch (BadZnodeException e) {
                    bad.set(e);
                }
            } else {
                wrong(partition + " has no state in ZooKeeper");
            }
        }
    }

    private void compare(PartitionId partition, int number, PartitionState state) {
        for (BenchBroker broker : brokers) {
            for (StateRequest request : StateRequest.values()) {
                if (request == StateRequest.LEADER_AND_ISR && !catalog.hosts(broker.id(), number)) {
                    continue;
                }
                checked++;
                int leader = broker.received().leader(request, number);
                int leaderEpoch = broker.received().leaderEpoch(request, number);
                if (leader != state.leader() || leaderEpoch != state.leaderEpoch()) {
                    wrong(partition + ": broker " + broker.id() + " received leader " + leader + " with epoch "
                            + leaderEpoch + " in " + request + ", but ZooKeeper has " + state);
                }
            }
        }
    }

    private void wrong(String what) {
        wrong++;
        if (firstWrong.isEmpty()) {
            firstWrong = what;
        }
    }
}
