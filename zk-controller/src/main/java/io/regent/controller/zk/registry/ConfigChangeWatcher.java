package io.regent.controller.zk.registry;

import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches {@code /config/changes}, where a notification is created for each change of a configuration.
 *
 * <p>The listener gets the changed entity, as {@code topics/orders}, in the order of the changes, on the session's thread. It reads
 * the configuration itself. After a new session, existing notifications are reported again, so that none is missed.
 */
public final class ConfigChangeWatcher implements ZkSession.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigChangeWatcher.class);

    private final ZkSession session;
    private final Consumer<String> onChange;
    private final WatchedZnode<List<Znode>> changes;
    private final NotificationCleaner cleaner;
    private String lastSeen = "";

    /**
     * @param onChange gets the changed entity, as {@code TYPE/NAME}
     */
    public ConfigChangeWatcher(ZkSession session, Consumer<String> onChange) {
        this.session = session;
        this.onChange = onChange;
        this.cleaner = new NotificationCleaner(session);
        this.changes = new WatchedZnode<>(
                ConfigChangeZnode.PARENT, AddWatchMode.PERSISTENT, session, List.of(), this::read, this::report);
    }

    /** Starts watching. Existing notifications are reported too. */
    public void start() {
        session.thread().execute(() -> {
            session.addListener(this);
            session.handle().ifPresent(this::began);
        });
    }

    @Override
    public void began(ZkHandle handle) {
        lastSeen = "";
        cleaner.clear();
        changes.watch(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        changes.watch(handle);
    }

    /** Reads new notifications. Sequence numbers have ten digits, so sorting the names gives the order of the changes. */
    private CompletableFuture<List<Znode>> read(ZkHandle handle) {
        String last = lastSeen;
        return handle.children(ConfigChangeZnode.PARENT).thenCompose(names -> {
            List<String> unseen = names.stream()
                    .map(name -> ConfigChangeZnode.PARENT + "/" + name)
                    .filter(path -> path.startsWith(ConfigChangeZnode.SEQUENCE_PATH) && path.compareTo(last) > 0)
                    .sorted()
                    .toList();
            return Calls.readAll(handle, unseen, 1)
                    .thenApply(read -> read.stream().flatMap(Optional::stream).toList());
        });
    }

    private void report(List<Znode> read) {
        List<String> entities = new ArrayList<>();
        for (Znode znode : read) {
            lastSeen = znode.path();
            cleaner.add(znode.path());
            try {
                entities.add(ConfigChangeZnode.decode(znode.path(), znode.data()));
            } catch (BadZnodeException e) {
                LOG.warn("{}", e.getMessage());
            }
        }
        entities.stream().distinct().forEach(onChange);
        session.handle().ifPresent(cleaner::removeOld);
    }
}
