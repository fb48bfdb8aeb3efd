package io.regent.admin.backup;

import com.google.common.base.Strings;
import io.regent.admin.common.CommandFailure;
import io.regent.metadata.znode.ClusterIdZnode;

/**
 * The content of a backup file. The names of the components, also of nested records, are part of its format.
 *
 * @param chroot where the cluster was; empty for the root
 */
public record Backup(String clusterId, String chroot, long takenAtMs, ZnodeTree tree) {

    /** @throws CommandFailure if these znodes could not be restored */
    public static Backup of(ZnodeTree tree, String chroot, long nowMs) {
        String clusterId = tree.clusterId()
                .orElseThrow(() -> new CommandFailure(
                        tree.restore().isPresent()
                                ? "the cluster is being restored; complete \"regent backup restore\" first"
                                : ClusterIdZnode.PATH + " is missing or cannot be parsed"));
        // Kafka's tool for ZooKeeper's ACLs creates the znode without content (KAFKA-19480).
        SavedZnode migration = tree.znodes().get("/migration");
        if (migration != null && !Strings.isNullOrEmpty(migration.data())) {
            throw new CommandFailure("/migration exists, so KRaft controllers hold this cluster's metadata");
        }
        tree.znodes().forEach((path, znode) -> {
            if (znode.acl().stream().anyMatch(SavedZnode.Right::isMasked)) {
                throw new CommandFailure("ZooKeeper hides a part of the ACL of " + path
                        + "; use a login that has the permission ADMIN there");
            }
        });
        return new Backup(clusterId, chroot, nowMs, tree);
    }
}
