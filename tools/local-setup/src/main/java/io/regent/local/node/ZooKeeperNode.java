package io.regent.local.node;

import com.google.common.base.Throwables;
import io.regent.admin.common.CommandFailure;
import io.regent.common.ExceptionText;
import io.regent.zk.server.ZkServerSecurity;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.DatadirCleanupManager;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ServerConfig;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog.DatadirException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Runs a ZooKeeper server in this process, and announces in one line that it serves.
 *
 * <p>Run once; {@link #run} blocks until the server ends. ZooKeeper's HTTP admin server is off unless the file enables
 * it.
 */
public final class ZooKeeperNode implements Runnable {
    private static final long ENSEMBLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ZooKeeperConfig config;
    private final Consumer<String> announce;

    /**
     * @param config the configuration, which {@link #run} parses
     * @param announce receives one line when the server serves
     */
    public ZooKeeperNode(ZooKeeperConfig config, Consumer<String> announce) {
        this.config = config;
        this.announce = announce;
    }

    /** @throws CommandFailure when the configuration is wrong or the server cannot serve */
    @Override
    public void run() {
        config.parse();
        serve();
    }

    /** Does what {@link #run} does, with a configuration that the caller has parsed. */
    public void serve() {
        try (ZkServerSecurity security = config.installSecurity()) {
            DatadirCleanupManager cleanup = new DatadirCleanupManager(
                    config.getDataDir(),
                    config.getDataLogDir(),
                    config.getSnapRetainCount(),
                    config.getPurgeIntervalInMs());
            cleanup.start();
            if (config.isDistributed()) {
                runInEnsemble();
            } else {
                runAlone();
            }
        } catch (BindException e) {
            throw new CommandFailure("cannot listen on " + addresses() + ": " + ExceptionText.ofRootCause(e), e);
        } catch (DatadirException e) {
            throw new CommandFailure(
                    "cannot use the data directory " + config.getDataDir() + ": " + ExceptionText.ofRootCause(e), e);
        } catch (IOException | AdminServerException e) {
            throw new CommandFailure("ZooKeeper failed: " + ExceptionText.ofRootCause(e), e);
        }
    }

    private void runAlone() throws IOException, AdminServerException {
        ServerConfig serverConfig = new ServerConfig();
        serverConfig.readFrom(config);
        ZooKeeperServerMain server = new ZooKeeperServerMain() {
            @Override
            protected void serverStarted() {
                announceServing("alone");
            }
        };
        String factory = StandaloneConnections.class.getName();
        System.getProperties().putIfAbsent(ServerCnxnFactory.ZOOKEEPER_SERVER_CNXN_FACTORY, factory);
        try {
            server.runFromConfig(serverConfig);
        } finally {
            System.getProperties().remove(ServerCnxnFactory.ZOOKEEPER_SERVER_CNXN_FACTORY, factory);
        }
        // SIGTERM ends the process without a return, which is safe because each acknowledged write is on the disk.
        throw new CommandFailure("ZooKeeper has stopped after an error, which its log describes");
    }

    private void runInEnsemble() throws IOException, AdminServerException {
        EnsembleMember member = new EnsembleMember();
        Thread watch = new Thread(() -> announceOnceInEnsemble(member), "zookeeper-announcer");
        watch.setDaemon(true);
        watch.start();
        try {
            member.runFromConfig(config);
        } catch (RuntimeException e) {
            // A member wraps the failure to load its data.
            Throwables.throwIfInstanceOf(Throwables.getRootCause(e), IOException.class);
            throw e;
        }
    }

    /** Waits without a limit: a quorum depends on the other members. */
    private void announceOnceInEnsemble(EnsembleMember member) {
        while (!member.serves()) {
            LockSupport.parkNanos(ENSEMBLE_POLL_NANOS);
        }
        announceServing(
                "server " + config.getServerId() + " of " + config.getServers().size() + ", " + member.role());
    }

    private void announceServing(String role) {
        long sinceStartMs = System.currentTimeMillis()
                - ManagementFactory.getRuntimeMXBean().getStartTime();
        announce.accept("ZooKeeper serves on " + addresses() + " (" + role + ", data in " + config.getDataDir()
                + ") after " + sinceStartMs + " ms");
    }

    private String addresses() {
        return Stream.concat(
                        Stream.ofNullable(config.getClientPortAddress()).map(ZooKeeperNode::text),
                        Stream.ofNullable(config.getSecureClientPortAddress())
                                .map(secure -> text(secure) + " with TLS"))
                .collect(Collectors.joining(" and "));
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    /** Chooses the peer that {@link QuorumPeerMain} runs, and exposes its state. */
    private final class EnsembleMember extends QuorumPeerMain {
        @Override
        protected QuorumPeer getQuorumPeer() throws SaslException {
            return config.emptyServerWaits() ? new CautiousPeer() : super.getQuorumPeer();
        }

        /** A peer has its role as soon as the votes are in, but its server runs only when it has the leader's data. */
        boolean serves() {
            QuorumPeer peer = quorumPeer;
            ZooKeeperServer server = peer == null ? null : peer.getActiveServer();
            return server != null && server.isRunning();
        }

        String role() {
            return quorumPeer.getServerState();
        }
    }
}
