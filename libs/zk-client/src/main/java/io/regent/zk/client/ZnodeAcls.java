package io.regent.zk.client;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;

/** The ACL of each znode that Regent creates, by Apache Kafka's rules. No other class chooses an ACL. Pure. */
public final class ZnodeAcls {

    /** This znode stays open, because consumers that store offsets in ZooKeeper create their own znodes below it. */
    private static final String CONSUMERS = "/consumers";

    /** Paths that begin like these hold credentials, encrypted passwords and tokens. */
    private static final List<String> SECRET = List.of("/config/users", "/config/brokers", "/delegation_token/tokens");

    // ZooKeeper's client asks whether an ACL contains null, for which List.of throws.
    private static final List<ACL> WORLD_READS =
            Collections.unmodifiableList(Arrays.asList(Ids.CREATOR_ALL_ACL.getFirst(), Ids.READ_ACL_UNSAFE.getFirst()));

    private ZnodeAcls() {}

    /** @param path relative to the chroot */
    static List<ACL> of(String path, boolean setAcl) {
        if (!setAcl || path.equals(CONSUMERS)) {
            return Ids.OPEN_ACL_UNSAFE;
        }
        return SECRET.stream().anyMatch(path::startsWith) ? Ids.CREATOR_ALL_ACL : WORLD_READS;
    }

    /** Returns a create operation for {@link ZkHandle#multi}. That method sets the znode's final ACL. */
    public static Op create(String path, byte[] data, CreateMode mode) {
        return Op.create(path, data, of(path, false), mode);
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

    /** Returns the operations with each create given the ACL that its path has under {@code zookeeper.set.acl=true}. */
    static List<Op> secured(List<Op> ops) {
        return ops.stream().map(ZnodeAcls::secured).toList();
    }

    private static Op secured(Op op) {
        return op instanceof Op.Create && op.toRequestRecord() instanceof CreateRequest create
                ? Op.create(create.getPath(), create.getData(), of(create.getPath(), true), create.getFlags())
                : op;
    }
}
