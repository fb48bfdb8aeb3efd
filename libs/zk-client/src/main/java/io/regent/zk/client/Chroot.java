package io.regent.zk.client;

import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the chroot of a connect string over a short session of its own, since a session inside the chroot cannot.
 * This is a separate class so that a node loads Curator only if the chroot is missing.
 */
public final class Chroot {

    private static final Logger LOG = LoggerFactory.getLogger(Chroot.class);

    private Chroot() {}

    /**
     * Creates each missing znode on the chroot's path. Blocks.
     *
     * @throws ZkUnreachableException when ZooKeeper does not respond in time
     */
    public static void create(ZkSettings settings) throws InterruptedException {
        try (CuratorFramework curator = Curators.connect(
                settings.servers(), settings.sessionTimeoutMs(), settings.connectionTimeoutMs(), settings.security())) {
            curator.create().creatingParentsIfNeeded().forPath(settings.chroot(), null);
            LOG.info("Created the chroot {} of zookeeper.connect", settings.chroot());
        } catch (KeeperException.NodeExistsException e) {
            LOG.debug("Another node has created the chroot {}", settings.chroot());
        } catch (TimeoutException e) {
            throw ZkUnreachableException.timedOut(settings);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new ZkUnreachableException("the chroot " + settings.chroot() + " of zookeeper.connect="
                    + settings.connect() + " could not be created: " + e.getMessage());
        }
    }
}
