package io.regent.zk.cluster;

import com.google.common.base.Throwables;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;

/** Runs work in a ZooKeeper session of its own, and explains its failures. It blocks; any thread. */
final class ShortSession {

    interface Work<S, T> {
        T run(S session) throws Exception;
    }

    private ShortSession() {}

    /**
     * @param connect the servers of the settings, with or without their chroot
     * @throws ZkUnreachableException if ZooKeeper refuses, or does not respond in time
     * @throws IllegalStateException if the work throws it
     */
    static <T> T call(ZkSettings settings, String connect, Work<CuratorFramework, T> work) {
        try (CuratorFramework curator = Curators.connect(
                connect, settings.sessionTimeoutMs(), settings.connectionTimeoutMs(), settings.security())) {
            return work.run(curator);
        } catch (KeeperException e) {
            throw ZkUnreachableException.unusable(settings, new ZkFailure(e.code(), e.getPath()));
        } catch (TimeoutException e) {
            throw ZkUnreachableException.neverResponded(settings);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ZkUnreachableException.timedOut(settings);
        } catch (Exception e) {
            Throwables.throwIfInstanceOf(e, IllegalStateException.class);
            throw ZkUnreachableException.unusable(settings, e);
        }
    }
}
