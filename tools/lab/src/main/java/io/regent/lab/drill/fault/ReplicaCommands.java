package io.regent.lab.drill.fault;

import com.google.common.collect.Streams;
import io.regent.cli.Main;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.ZooKeeperView;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;

/** Runs {@code regent replicas} on the drill's own cluster, in this JVM, as its operator would. One thread. */
record ReplicaCommands(Path directory, CuratorFramework zooKeeper) {

    /** Writes the plan for these options of {@code regent replicas plan}. */
    void plan(String... options) {
        run(Stream.concat(Stream.of("plan", "--out", file()), Stream.of(options)));
    }

    /** Starts the plan that was written last, and returns it without waiting for its end. */
    PlanHead apply(long bytesPerSecond) {
        run(Stream.of("apply", file(), "--rate", Long.toString(bytesPerSecond)));
        try {
            return PlanZnodes.decodeHead(
                    read(PlanZnodes.HEAD).orElseThrow(() -> new CommandFailure("no plan was stored")));
        } catch (BadZnodeException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    void release(int broker) {
        run(Stream.of("release", Integer.toString(broker)));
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

    private String file() {
        return directory.resolve("plan.json").toString();
    }

    private void run(Stream<String> words) {
        String[] arguments = Streams.concat(Stream.of("replicas"), words, Stream.of("--dir", directory.toString()))
                .toArray(String[]::new);
        StringWriter output = new StringWriter();
        PrintWriter both = new PrintWriter(output);
        if (Main.run(arguments, both, both) != 0) {
            throw new CommandFailure("regent " + String.join(" ", arguments) + " failed: " + output);
        }
    }
}
