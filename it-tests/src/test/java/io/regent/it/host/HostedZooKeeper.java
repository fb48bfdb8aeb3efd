package io.regent.it.host;

import io.regent.local.node.ZooKeeperConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.server.ServerConfig;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;

/** A single ZooKeeper server without TLS or logins in a host. */
public final class HostedZooKeeper implements HostedNode {

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final ZooKeeperServerMain server = new ZooKeeperServerMain() {
        @Override
        protected void serverStarted() {
            started.complete(null);
        }
    };
    private final Thread thread;

    public HostedZooKeeper(Path properties) {
        ZooKeeperConfig parsed = new ZooKeeperConfig(properties, Map.of());
        parsed.parse();
        ServerConfig config = new ServerConfig();
        config.readFrom(parsed);
        thread = Thread.ofPlatform().name("zookeeper").start(() -> serve(config));
        started.join();
    }

    private void serve(ServerConfig config) {
        try {
            server.runFromConfig(config);
        } catch (IOException | AdminServerException | RuntimeException e) {
            started.completeExceptionally(e);
        }
    }

    @Override
    public void shutDown() throws InterruptedException {
        server.close();
        thread.join();
    }

    @Override
    public void drop() throws InterruptedException {
        shutDown();
    }
}
