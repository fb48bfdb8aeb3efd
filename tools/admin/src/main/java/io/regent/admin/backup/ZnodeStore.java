package io.regent.admin.backup;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.admin.output.Output;
import io.regent.admin.output.ProgressLine;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ControllerListingZnode;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.zk.client.Chroot;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.KnownZnodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/**
 * Reads and writes all znodes of a cluster with their own ACLs, which a node's session would replace. Methods block,
 * repeat nothing, and throw {@link CommandFailure}. One thread.
 */
public final class ZnodeStore implements AutoCloseable {
    private static final int TIMEOUT_MS = 18_000;

    /** With two requests for each znode, this stays below the 1,000 at which a server throttles all its clients. */
    private static final int WINDOW = 200;

    /** The size of a write without its path, data and identities, rounded up. */
    private static final int OVERHEAD_BYTES = 64;

    private static final int ANY_VERSION = -1;

    private final ZkSettings settings;
    private final ZooKeeperView view;
    private final ProgressLine progress;

    public ZnodeStore(String connect, ZkSecurity security, Output output) {
        this.settings = new ZkSettings(connect, TIMEOUT_MS, TIMEOUT_MS, ZkSettings.DEFAULT_MAX_IN_FLIGHT, security);
        this.view = ZooKeeperView.connect(connect, TIMEOUT_MS, security);
        this.progress = new ProgressLine(output);
    }

    ZkSettings settings() {
        return settings;
    }

    private record Found(String path, SavedZnode znode, Stat stat, List<String> children) {
        /** Such an entry looks like a broker, but its node has no logs. */
        boolean isControllerListing() {
            return path.startsWith(BrokerZnode.PARENT) && ControllerListingZnode.matches(znode.bytes());
        }
    }

    /** Reads level by level, so the result is no snapshot if the cluster changes meanwhile. */
    public ZnodeTree read() {
        ZooKeeper client = synced();
        SortedMap<String, SavedZnode> znodes = new TreeMap<>();
        List<String> ephemeral = new ArrayList<>();
        List<String> foreign = new ArrayList<>();
        List<String> paths = new ArrayList<>(List.of(ZnodeTree.ROOT));
        int brokerSequence = 0;
        for (int done = 0; done < paths.size(); ) {
            List<String> window = paths.subList(done, Math.min(done + WINDOW, paths.size()));
            done += window.size();
            for (Found found : all(window, path -> find(client, path))) {
                if (found.stat().getEphemeralOwner() == 0) {
                    znodes.put(found.path(), found.znode());
                } else if (!found.isControllerListing()) {
                    ephemeral.add(found.path());
                }
                if (found.path().equals(PersistentZnodes.BROKER_SEQUENCE)) {
                    brokerSequence = found.stat().getVersion();
                }
                for (String child : found.children()) {
                    String path = (found.path().equals(ZnodeTree.ROOT) ? "" : found.path()) + "/" + child;
                    (ZnodeTree.isSaved(path) ? paths : foreign).add(path);
                }
            }
            if (done > WINDOW) {
                progress.update(Units.count(done, "znode") + " read");
            }
        }
        foreign.remove("/zookeeper");
        return new ZnodeTree(znodes, ephemeral, foreign, brokerSequence);
    }

    /** The restore that is under way. */
    ClusterIdZnode.Restore restore() {
        return restoreIn(clusterIdZnode());
    }

    private Optional<Found> clusterIdZnode() {
        return await(find(synced(), ClusterIdZnode.PATH));
    }

    private ClusterIdZnode.Restore restoreIn(Optional<Found> znode) {
        return znode.flatMap(found -> ZooKeeperView.call(
                        "read " + found.path(),
                        () -> ClusterIdZnode.decodeRestore(found.znode().bytes())))
                .orElseThrow(
                        () -> new CommandFailure(
                                "no restore is under way in ZooKeeper at " + settings.connect()
                                        + ": it is complete, or \"regent backup begin\" has not been run with this address and chroot"));
    }

    /**
     * Makes {@code /cluster/id} name this restore. Its missing parents get the ACLs of the backup. If that does not
     * show the brokers' login, they stay open until {@link #replace}.
     */
    void begin(ClusterIdZnode.Restore restore, ZnodeTree current, ZnodeTree saved) {
        ZkSecurity security = settings.security()
                .withOwners(settings.security().setsAcls() ? ZnodeAcls.ownedBy(saved.brokersLogin()) : List.of());
        if (current.znodes().isEmpty()) {
            ZooKeeperView.call("create the chroot", () -> {
                Chroot.create(settings.with(security));
                return null;
            });
        }
        String parent = ZnodeTree.parent(ClusterIdZnode.PATH);
        SavedZnode mark = saved.znodes().get(ClusterIdZnode.PATH).with(ClusterIdZnode.encodeRestore(restore));
        List<Op> ops = new ArrayList<>();
        if (!current.znodes().containsKey(parent)) {
            ops.add(put(parent, saved.znodes().get(parent), current, security));
        }
        ops.add(put(ClusterIdZnode.PATH, mark, current, security));
        commit(ops);
    }

    /** Undoes {@link #begin}, or without {@code execute} only checks that this is possible. */
    public ClusterIdZnode.Restore cancel(boolean execute) {
        Optional<Found> found = clusterIdZnode();
        ClusterIdZnode.Restore restore = restoreIn(found);
        RestoreChecks.requireUnwritten(restore);
        if (execute) {
            int version = found.orElseThrow().stat().getVersion();
            commit(List.of(restore.replacedId()
                    .map(id -> Op.setData(ClusterIdZnode.PATH, ClusterIdZnode.encode(id), version))
                    .orElseGet(() -> Op.delete(ClusterIdZnode.PATH, version))));
        }
        return restore;
    }

    /**
     * Changes the version of {@code /cluster/id} and returns it, so that other runs of this restore can no longer
     * write.
     */
    int claim(ClusterIdZnode.Restore restore) {
        Optional<Found> found = clusterIdZnode();
        if (!restoreIn(found).id().equals(restore.id())) {
            throw new CommandFailure("another restore has begun meanwhile");
        }
        int version = found.orElseThrow().stat().getVersion();
        commit(List.of(Op.setData(ClusterIdZnode.PATH, ClusterIdZnode.encodeRestore(restore.writing()), version)));
        return version + 1;
    }

    /**
     * Writes the difference between two trees, and {@code /cluster/id} last.
     *
     * @param claim the result of {@link #claim}, from before {@code current} was read
     * @param security decides the ACLs of the znodes that are open in {@code wanted}
     */
    void replace(ZnodeTree current, ZnodeTree wanted, int claim, ZkSecurity security) {
        Transactions transactions = new Transactions(claim);
        // The ACLs come first, so that no secret is written to a znode that is still open.
        replaceAcls(current, wanted, security);
        for (String path : current.znodes().reversed().keySet()) {
            if (KnownZnodes.contains(path) && !wanted.znodes().containsKey(path) && !current.holdsForeign(path)) {
                transactions.add(Op.delete(path, ANY_VERSION), 0);
            }
        }
        wanted.znodes().forEach((path, znode) -> {
            SavedZnode present = current.znodes().get(path);
            if (KnownZnodes.contains(path)) {
                if (!path.equals(ClusterIdZnode.PATH) && !znode.equals(present)) {
                    transactions.add(put(path, znode, current, security), sizeOf(znode));
                }
            } else if (ZnodeTree.isSaved(path) && present == null) {
                // Another application gets back what it has lost, as it was.
                transactions.add(put(path, znode, current, ZkSecurity.NONE), sizeOf(znode));
            }
        });
        for (int version = current.brokerSequence(); version < wanted.brokerSequence(); version++) {
            transactions.add(Op.setData(PersistentZnodes.BROKER_SEQUENCE, new byte[0], ANY_VERSION), 0);
        }
        transactions.flush();
        commit(List.of(Op.setData(
                ClusterIdZnode.PATH, wanted.znodes().get(ClusterIdZnode.PATH).bytes(), claim)));
    }

    private void replaceAcls(ZnodeTree current, ZnodeTree wanted, ZkSecurity security) {
        wanted.znodes().forEach((path, znode) -> {
            SavedZnode present = current.znodes().get(path);
            boolean isKnown = KnownZnodes.contains(path);
            if (present == null || !(isKnown || path.equals(ZnodeTree.ROOT))) {
                return;
            }
            boolean needsProtection = security.setsAcls()
                    && znode.acl().equals(SavedZnode.NEW.acl())
                    && (isKnown || !settings.chroot().isEmpty())
                    && !current.holdsForeign(path);
            if (needsProtection || !present.acl().equals(znode.acl())) {
                CompletableFuture<Optional<Stat>> reply = new CompletableFuture<>();
                view.client()
                        .setACL(
                                path,
                                ZnodeAcls.restored(path, znode.zooKeeperAcl(), security),
                                ANY_VERSION,
                                (code, at, context, stat) -> complete(reply, code, path, stat),
                                null);
                var _ = await(reply);
            }
        });
    }

    private static int sizeOf(SavedZnode znode) {
        return Strings.nullToEmpty(znode.data()).length()
                + znode.acl().stream()
                        .mapToInt(right -> OVERHEAD_BYTES + right.id().length())
                        .sum();
    }

    private static Op put(String path, SavedZnode znode, ZnodeTree current, ZkSecurity security) {
        return current.znodes().containsKey(path)
                ? Op.setData(path, znode.bytes(), ANY_VERSION)
                : ZnodeAcls.restore(path, znode.bytes(), znode.zooKeeperAcl(), security);
    }

    /** Groups writes into transactions that fit into a request, and that fail unless the claim still holds. */
    private final class Transactions {
        private final int claim;
        private final List<Op> ops = new ArrayList<>();
        private int bytes;
        private int written;

        Transactions(int claim) {
            this.claim = claim;
        }

        void add(Op op, int contentBytes) {
            int size =
                    OVERHEAD_BYTES + settings.chroot().length() + op.getPath().length() + contentBytes;
            if (ops.size() == WriteLimits.MAX_COMMIT_WRITES || bytes + size > WriteLimits.MAX_COMMIT_BYTES) {
                flush();
                progress.update(Units.count(written, "znode") + " written");
            }
            ops.add(op);
            bytes += size;
        }

        void flush() {
            written += ops.size();
            ops.addFirst(Op.check(ClusterIdZnode.PATH, claim));
            commit(ops);
            ops.clear();
            bytes = 0;
        }
    }

    /** Deletes these znodes in one transaction. */
    void delete(List<String> paths) {
        commit(paths.stream().map(path -> Op.delete(path, ANY_VERSION)).toList());
    }

    private void commit(List<Op> ops) {
        CompletableFuture<Void> reply = new CompletableFuture<>();
        view.client()
                .multi(
                        ops,
                        (code, at, context, results) -> {
                            if (code == Code.OK.intValue()) {
                                reply.complete(null);
                                return;
                            }
                            int failed = results == null
                                    ? 0
                                    : Iterables.indexOf(
                                            results,
                                            result -> result instanceof OpResult.ErrorResult error
                                                    && error.getErr() == code);
                            reply.completeExceptionally(KeeperException.create(
                                    Code.get(code), ops.get(Math.max(0, failed)).getPath()));
                        },
                        null);
        await(reply);
    }

    /** The client, after its server has caught up with the ensemble. */
    private ZooKeeper synced() {
        ZooKeeper client = view.client();
        CompletableFuture<Optional<String>> reply = new CompletableFuture<>();
        client.sync(ZnodeTree.ROOT, (code, path, context) -> complete(reply, code, path, path), null);
        var _ = await(reply);
        return client;
    }

    /** Empty if the znode does not exist, or is deleted between the requests. */
    private static CompletableFuture<Optional<Found>> find(ZooKeeper client, String path) {
        CompletableFuture<Optional<Found>> reply = new CompletableFuture<>();
        CompletableFuture<Optional<List<ACL>>> aclReply = new CompletableFuture<>();
        client.getACL(path, null, (code, at, context, acl, stat) -> complete(aclReply, code, path, acl), null);
        client.getData(
                path,
                false,
                (code, at, context, data, stat) ->
                        complete(reply, code, path, new Found(path, SavedZnode.of(data, List.of()), stat, List.of())),
                null);
        return reply.thenCompose(read -> children(client, read)
                .thenCombine(
                        aclReply,
                        (children, acl) -> read.flatMap(found -> acl.map(rights -> new Found(
                                path,
                                SavedZnode.of(found.znode().bytes(), rights),
                                found.stat(),
                                children.orElse(List.of()))))));
    }

    private static CompletableFuture<Optional<List<String>>> children(ZooKeeper client, Optional<Found> parent) {
        CompletableFuture<Optional<List<String>>> reply = new CompletableFuture<>();
        parent.filter(found -> found.stat().getNumChildren() > 0)
                .ifPresentOrElse(
                        found -> client.getChildren(
                                found.path(),
                                false,
                                (code, path, context, names) -> complete(reply, code, path, names),
                                null),
                        () -> reply.complete(Optional.empty()));
        return reply;
    }

    private static <T> void complete(CompletableFuture<Optional<T>> reply, int code, String path, T value) {
        switch (Code.get(code)) {
            case OK -> reply.complete(Optional.ofNullable(value));
            case NONODE -> reply.complete(Optional.empty());
            default -> reply.completeExceptionally(KeeperException.create(Code.get(code), path));
        }
    }

    /** Sends all requests before it waits for the first reply. */
    private <T> List<T> all(List<String> paths, Function<String, CompletableFuture<Optional<T>>> call) {
        List<CompletableFuture<Optional<T>>> replies = paths.stream().map(call).toList();
        return replies.stream().flatMap(reply -> await(reply).stream()).toList();
    }

    private <T> T await(CompletableFuture<T> reply) {
        try {
            return reply.orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof KeeperException.NoAuthException denied) {
                throw new CommandFailure(
                        "ZooKeeper denies access to " + denied.getPath()
                                + "; give a --command-config with the brokers' login to ZooKeeper",
                        e);
            }
            String reason = e.getCause() instanceof TimeoutException
                    ? "no response"
                    : e.getCause().getMessage();
            throw new CommandFailure(
                    "a request to ZooKeeper at " + settings.connect() + " failed (" + reason
                            + "); the command can safely be repeated",
                    e);
        }
    }

    @Override
    public void close() {
        view.close();
    }
}
