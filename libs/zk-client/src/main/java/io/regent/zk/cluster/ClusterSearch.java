package io.regent.zk.cluster;

import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZooKeeperSession;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;

/**
 * Checks that the cluster which a node is to join exists, over a short session of its own. It creates nothing, unlike
 * {@link ZooKeeperSession}, which creates a missing chroot.
 */
public final class ClusterSearch {

    /** The most children of the root that are searched for other clusters to suggest in the error message. */
    private static final int MAX_PATHS = 100;

    private ClusterSearch() {}

    /**
     * Checks that there is a cluster under the path of {@code zookeeper.connect}. Blocks.
     *
     * @throws IllegalStateException if there is none; the message says where there are clusters
     * @throws ZkUnreachableException when ZooKeeper does not respond in time
     */
    public static void require(ZkSettings settings) {
        ShortSession.call(settings, settings.servers(), curator -> {
            if (!holdsCluster(curator, settings.chroot())) {
                throw noCluster(settings, otherClusters(curator));
            }
            return null;
        });
    }

    private static IllegalStateException noCluster(ZkSettings settings, String others) {
        return new IllegalStateException("zookeeper.connect=" + settings.connect()
                + ": there is no cluster under the path "
                + (settings.chroot().isEmpty() ? "/" : settings.chroot())
                + (settings.chroot().contains(",")
                        ? ", which contains a comma; give the path only once, after the last server"
                        : "")
                + ". " + others);
    }

    private static boolean holdsCluster(CuratorFramework curator, String chroot) throws Exception {
        return curator.checkExists().forPath(chroot + ClusterIdZnode.PATH) != null;
    }

    private static String otherClusters(CuratorFramework curator) throws Exception {
        List<String> clusters = new ArrayList<>();
        if (holdsCluster(curator, "")) {
            clusters.add("/");
        }
        List<String> names = curator.getChildren().forPath("/").stream()
                .sorted()
                .limit(MAX_PATHS)
                .toList();
        for (String name : names) {
            if (holdsCluster(curator, "/" + name)) {
                clusters.add("/" + name);
            }
        }
        return clusters.isEmpty()
                ? "Start the cluster's first broker before a controller-only node"
                : "ZooKeeper holds a cluster under " + String.join(" and ", clusters);
    }
}
