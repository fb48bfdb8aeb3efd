package io.regent.zk.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.CuratorListener;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the logins of a Curator client. ZooKeeper's client never connects again after a failed login, and Curator
 * does not replace it, so this class does. Thread-safe.
 */
final class CuratorLogin implements CuratorListener {

    private static final Logger LOG = LoggerFactory.getLogger(CuratorLogin.class);

    private static final long MAX_RETRY_MS = 30_000;

    private final ExponentialBackoff backoff = new ExponentialBackoff(ZkSession.RETRY_MS, 2, MAX_RETRY_MS, 0);
    private final CuratorFramework client;
    private final ZkSecurity security;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicBoolean replacing = new AtomicBoolean();

    /** @param client a client that has not been started yet */
    CuratorLogin(CuratorFramework client, ZkSecurity security) {
        this.client = client;
        this.security = security;
        client.getCuratorListenable().addListener(this);
    }

    /** Completes when a server has served the first request. Fails if the login fails before that. */
    CompletableFuture<Void> first() {
        return first;
    }

    @Override
    public void eventReceived(CuratorFramework same, CuratorEvent event) throws Exception {
        WatchedEvent watched = event.getWatchedEvent();
        if (watched == null || watched.getType() != EventType.None) {
            return;
        }
        switch (watched.getState()) {
            case SyncConnected -> {
                if (!security.hasLogin()) {
                    connected();
                }
            }
            case SaslAuthenticated -> connected();
            case AuthFailed -> failed();
            case Disconnected -> {
                if (security.hasLogin() && Refusals.wasLoginRejected(zooKeeper())) {
                    failed();
                }
            }
            default -> {}
        }
    }

    private ZooKeeper zooKeeper() throws Exception {
        return client.getZookeeperClient().getZooKeeper();
    }

    private void connected() throws Exception {
        failures.set(0);
        if (!first.isDone()) {
            // A server that requires a login says so only in its reply to a request.
            zooKeeper().exists("/", false, (rc, path, context, stat) -> replied(Code.get(rc)), null);
        }
    }

    private void replied(Code code) {
        if (code == Code.SESSIONCLOSEDREQUIRESASLAUTH) {
            failed();
        } else if (code != Code.CONNECTIONLOSS) {
            first.complete(null);
        }
    }

    private void failed() {
        first.completeExceptionally(new ZkFailure(Code.AUTHFAILED, "/"));
        if (!first.isCompletedExceptionally() && replacing.compareAndSet(false, true)) {
            long delayMs = backoff.backoff(failures.getAndIncrement());
            LOG.error("A login to ZooKeeper has failed; retrying with a new session in {} ms", delayMs);
            CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(this::replace);
        }
    }

    private void replace() {
        replacing.set(false);
        try {
            if (client.getState() == CuratorFrameworkState.STARTED) {
                client.getZookeeperClient().reset();
            }
        } catch (Exception e) {
            LOG.warn("Cannot create a ZooKeeper client", e);
            failed();
        }
    }
}
