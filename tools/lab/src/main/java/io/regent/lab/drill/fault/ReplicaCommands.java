package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.replicas.ApplyReport;
import io.regent.admin.replicas.PlanInput;
import io.regent.admin.replicas.PlanSubmission;
import io.regent.admin.replicas.PlanWriter;
import io.regent.admin.replicas.ReassignmentReader;
import io.regent.controller.core.planner.Goal;
import io.regent.controller.core.planner.Planner;
import io.regent.local.cluster.LocalCluster;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PlanProgressZnode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.apache.curator.framework.CuratorFramework;

/** Does to the drill's own cluster what its operator would do with {@code regent replicas}. One thread. */
record ReplicaCommands(Path directory, CuratorFramework zooKeeper) {

    /** Starts a plan that drains these brokers, or else balances the cluster, and does not wait for its end. */
    PlanHead start(Set<Integer> drain, long bytesPerSecond) {
        Goal goal = new Goal(
                topic -> true, OptionalInt.empty(), Goal.Measure.COUNT, !drain.isEmpty(), drain.isEmpty(), Map.of());
        Path file = directory.resolve("plan.json");
        try (OperatedCluster cluster = open()) {
            PlanInput input = PlanInput.read(cluster, drain, Goal.Measure.COUNT, true);
            PlanWriter.write(file, Planner.plan(input.layout(), goal).moves(), input.drain());
            List<String> notes = new ArrayList<>(input.warnings());
            PlanSubmission submission = new PlanSubmission(
                    OptionalLong.of(bytesPerSecond),
                    PlanHead.DEFAULT_MOVES_PER_BROKER,
                    Set.of(),
                    notes::add,
                    name -> Shell.regent("replicas " + name + " --dir " + Shell.quoted(directory.toString())));
            ApplyReport report = submission.submit(cluster, ReassignmentReader.proposed(file));
            if (report.plan().isEmpty() || !report.approval().staying().isEmpty()) {
                notes.addAll(report.lines());
                throw new CommandFailure("the replicas cannot be moved: " + String.join(" ", notes));
            }
            return report.plan().get().head();
        }
    }

    void release(int broker) {
        try (OperatedCluster cluster = open()) {
            ClusterBrokers.release(new TreeSet<>(Set.of(broker)), cluster);
        }
    }

    private OperatedCluster open() {
        LocalCluster local = LocalCluster.find(LocalCluster.filesIn(Optional.of(directory)))
                .orElseThrow(() -> new CommandFailure("there is no cluster in " + directory));
        return OperatedCluster.open(local.runningZooKeeperConnect(), local.clientSettings());
    }

    PlanStatus status(PlanHead plan) {
        Optional<byte[]> progress = read(PlanProgressZnode.PATH);
        try {
            return progress.isEmpty()
                    ? PlanStatus.NEW
                    : PlanProgressZnode.decode(progress.get()).of(plan).status();
        } catch (BadZnodeException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private Optional<byte[]> read(String path) {
        return ZooKeeperView.call(
                "read " + path,
                () -> zooKeeper.checkExists().forPath(path) == null
                        ? Optional.empty()
                        : Optional.of(zooKeeper.getData().forPath(path)));
    }
}
