package io.regent.zk.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;

/** The ACL of each znode that Regent creates, by Apache Kafka's rules. No other class chooses an ACL. Pure. */
public final class ZnodeAcls {

    /** This znode stays open, because consumers that store offsets in ZooKeeper create their own znodes below it. */
    private static final String CONSUMERS = "/consumers";

    /** Paths that begin like these hold credentials, encrypted passwords and tokens. */
    private static final List<String> SECRET = List.of("/config/users", "/config/brokers", "/delegation_token/tokens");

    /** ZooKeeper replaces this entry by the identities of the client that sends it. */
    static final List<ACL> CREATOR = List.copyOf(Ids.CREATOR_ALL_ACL);

    private ZnodeAcls() {}

    /**
     * @param path relative to the chroot
     * @param owners the entries of those who may change the znode; none for an open one
     */
    static List<ACL> of(String path, List<ACL> owners) {
        if (owners.isEmpty() || path.equals(CONSUMERS)) {
            return Ids.OPEN_ACL_UNSAFE;
        }
        // ZooKeeper's client asks whether an ACL contains null, for which List.of throws.
        List<ACL> acl = new ArrayList<>(owners);
        if (!isSecret(path)) {
            acl.addAll(Ids.READ_ACL_UNSAFE);
        }
        return acl;
    }

    static boolean isSecret(String path) {
        return SECRET.stream().anyMatch(path::startsWith);
    }

    /** Returns the identities to which an ACL grants at least one of these permissions. */
    public static Set<Id> granted(Collection<ACL> acl, int permissions) {
        return acl.stream()
                .filter(entry -> (entry.getPerms() & permissions) != 0)
                .map(ACL::getId)
                .collect(Collectors.toSet());
    }

    /** Returns the identities that may change a znode with this ACL; none if anyone may. */
    public static Set<Id> writers(Collection<ACL> acl) {
        Set<Id> writers = granted(acl, ~Perms.READ);
        return writers.contains(Ids.ANYONE_ID_UNSAFE) ? Set.of() : writers;
    }

    /** Returns the entries that grant everything to these identities. */
    public static List<ACL> ownedBy(Set<Id> identities) {
        return identities.stream()
                .sorted(Comparator.comparing(Id::getScheme).thenComparing(Id::getId))
                .map(id -> new ACL(Perms.ALL, id))
                .toList();
    }

    /** Returns a create operation for {@link ZkHandle#multi}. That method sets the znode's final ACL. */
    public static Op create(String path, byte[] data, CreateMode mode) {
        return Op.create(path, data, Ids.OPEN_ACL_UNSAFE, mode);
    }

    /** Returns one entry of an ACL that a backup has saved. */
    public static ACL savedEntry(String scheme, String id, int permissions) {
        return new ACL(permissions, new Id(scheme, id));
    }

    /**
     * A restored znode keeps its ACL. An open one counts as new, as the cluster may have been secured since the backup.
     */
    public static List<ACL> restored(String path, List<ACL> saved, ZkSecurity security) {
        return saved.equals(Ids.OPEN_ACL_UNSAFE) ? security.acls(path) : saved;
    }

    /** Returns the operation that creates a persistent znode with its {@link #restored} ACL. */
    public static Op restore(String path, byte[] data, List<ACL> saved, ZkSecurity security) {
        return Op.create(path, data, restored(path, saved, security), CreateMode.PERSISTENT);
    }

    /** Returns the operations with each create given the ACL of its path. */
    static List<Op> secured(List<Op> ops, ZkSecurity security) {
        return ops.stream().map(op -> secured(op, security)).toList();
    }

    private static Op secured(Op op, ZkSecurity security) {
        return op instanceof Op.Create && op.toRequestRecord() instanceof CreateRequest create
                ? Op.create(create.getPath(), create.getData(), security.acls(create.getPath()), create.getFlags())
                : op;
    }

    /** Whether ZooKeeper's shell has chosen this ACL itself. It passes a new list for one that the user has typed. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isShellsDefault(List<ACL> acl) {
        return acl == Ids.OPEN_ACL_UNSAFE;
    }
}
