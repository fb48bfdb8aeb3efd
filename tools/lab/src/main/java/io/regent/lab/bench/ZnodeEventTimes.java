package io.regent.lab.bench;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;

/**
 * The times at which {@code /controller} and broker registrations are created and deleted, by a ZooKeeper watch.
 *
 * <p>Any thread. A time is that of the event's arrival here.
 */
final class ZnodeEventTimes {
    private record Expectation(EventType type, String path, CompletableFuture<Long> seen) {}

    private final List<Expectation> expectations = new ArrayList<>();

    ZnodeEventTimes(CuratorFramework client) {
        Watcher watcher = this::see;
        for (String path : List.of(ControllerZnode.PATH, BrokerZnode.PARENT)) {
            ZooKeeperView.call(
                    "watch " + path,
                    () -> client.watchers()
                            .add()
                            .withMode(AddWatchMode.PERSISTENT_RECURSIVE)
                            .usingWatcher(watcher)
                            .forPath(path));
        }
    }

    private synchronized void see(WatchedEvent event) {
        long now = System.nanoTime();
        for (Iterator<Expectation> each = expectations.iterator(); each.hasNext(); ) {
            Expectation expected = each.next();
            if (expected.type() == event.getType() && expected.path().equals(event.getPath())) {
                expected.seen().complete(now);
                each.remove();
            }
        }
    }

    /** The time of the znode's next creation, on {@link System#nanoTime()}. */
    CompletableFuture<Long> creation(String path) {
        return expect(EventType.NodeCreated, path);
    }

    /** The time of the znode's next deletion, on {@link System#nanoTime()}. */
    CompletableFuture<Long> deletion(String path) {
        return expect(EventType.NodeDeleted, path);
    }

    private synchronized CompletableFuture<Long> expect(EventType type, String path) {
        Expectation expected = new Expectation(type, path, new CompletableFuture<>());
        expectations.add(expected);
        return expected.seen();
    }
}
