package io.regent.zk.client;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.zookeeper.SaslClientCallbackHandler;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZooKeeperSaslClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why ZooKeeper does not accept a client. ZooKeeper's client only logs the cause, and tries again. Stateless;
 * any thread.
 */
final class Refusals {

    static final String LOGIN_REQUIRED = "ZooKeeper requires a SASL login. Set " + ZkSecurity.JAAS_CONFIG
            + ", or add a section Client to the JAAS file (-Djava.security.auth.login.config)";

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    /** How long a client tries by itself before the servers are examined, and the pause between two examinations. */
    private static final long EXAMINE_AFTER_MS = 1_500;

    private static final int PROBE_TIMEOUT_MS = 3_000;

    /**
     * Why one server gives this client no session.
     *
     * @param isOfTls whether TLS is set up wrongly. Any other fault may end by itself, as when ZooKeeper starts late.
     */
    record Fault(String text, boolean isOfTls) {}

    private Refusals() {}

    /**
     * Waits for a client's first session. Fails early if the TLS handshake fails with every server. Logs one warning if
     * every server has some fault. Blocks.
     *
     * @param first completes with the first session, and fails if the login fails
     * @throws ZkRefusedException if there is no session, and the cause is known
     */
    static <T> T await(CompletableFuture<T> first, String connect, ZkSecurity security, long timeoutMs)
            throws ZkRefusedException, TimeoutException, InterruptedException {
        AtomicReference<String> fault = new AtomicReference<>();
        examineLater(first, connect, security, fault, false);
        try {
            return first.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ZkRefusedException refused
                    ? refused
                    : new ZkRefusedException(ofLogin(security));
        } catch (TimeoutException e) {
            if (fault.get() != null) {
                throw new ZkRefusedException(fault.get());
            }
            throw e;
        } finally {
            first.cancel(false);
        }
    }

    /**
     * Examines the servers repeatedly until {@code first} is done. A server that hangs blocks only the examining
     * thread.
     */
    private static void examineLater(
            CompletableFuture<?> first,
            String connect,
            ZkSecurity security,
            AtomicReference<String> fault,
            boolean hasWarned) {
        Runnable examine = () -> {
            List<InetSocketAddress> servers = new ConnectStringParser(connect).getServerAddresses();
            List<Fault> faults = servers.stream()
                    .flatMap(server -> examine(server, security).stream())
                    .toList();
            List<String> ofTls =
                    faults.stream().filter(Fault::isOfTls).map(Fault::text).toList();
            // A server that is down explains nothing while another one serves.
            boolean allFail = faults.size() == servers.size();
            if (ofTls.isEmpty()) {
                fault.set(allFail ? summary(faults) : null);
            } else {
                fault.set(ofTls.getFirst());
            }
            if (ofTls.size() == servers.size()) {
                first.completeExceptionally(new ZkRefusedException(ofTls.getFirst()));
            } else if (allFail && !hasWarned && !first.isDone()) {
                LOG.warn("Still trying to connect to ZooKeeper: {}", fault.get());
            }
            examineLater(first, connect, security, fault, hasWarned || allFail);
        };
        CompletableFuture.delayedExecutor(EXAMINE_AFTER_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    if (!first.isDone()) {
                        Thread.ofPlatform().daemon().name("zookeeper-examine").start(examine);
                    }
                });
    }

    private static String summary(List<Fault> faults) {
        return faults.stream().map(Fault::text).collect(Collectors.joining("; ")) + ". Is ZooKeeper running at "
                + (faults.size() == 1 ? "this address?" : "these addresses?");
    }

    /** Over TLS, a client may report a rejected login only as a lost connection, since the server closes it at once. */
    static boolean wasLoginRejected(ZooKeeper client) {
        ZooKeeperSaslClient sasl = client.getSaslClient();
        return sasl != null && sasl.isFailed();
    }

    /** Tries a TLS handshake with each server, and logs the reason for each failure. Does not block. */
    static void logHandshakes(ZkSettings settings) {
        Thread.ofPlatform()
                .daemon()
                .name("zookeeper-examine")
                .start(() -> new ConnectStringParser(settings.connect())
                        .getServerAddresses()
                        .forEach(server -> examine(server, settings.security())
                                .filter(Fault::isOfTls)
                                .map(Fault::text)
                                .ifPresent(fault -> LOG.error("Cannot connect: {}", fault))));
    }

    /** Returns a server's fault; empty if the server works, or is only silent. Blocks. */
    static Optional<Fault> examine(InetSocketAddress server, ZkSecurity security) {
        String address = server.getHostString() + ":" + server.getPort();
        String name = "ZooKeeper at " + address;
        Optional<Fault> foreign = temporary(address + " accepts connections, but does not respond as ZooKeeper does");
        try {
            String response = ServerStatus.read(server.getHostString(), server.getPort(), security, PROBE_TIMEOUT_MS);
            if (response.contains("not currently serving")) {
                return temporary(name + " is starting, or has no quorum");
            }
            if (isText(response)) {
                // A server that does not allow the command repeats its name.
                return response.matches("(?is).*(zookeeper|srvr).*") ? Optional.empty() : foreign;
            }
        } catch (UnknownHostException e) {
            return temporary("the host name of " + address + " cannot be resolved");
        } catch (ConnectException | NoRouteToHostException e) {
            return temporary("cannot reach " + address + " (" + e.getMessage() + ")");
        } catch (IOException e) {
            if (isDecision(e)) {
                return Optional.of(new Fault(
                        "the TLS handshake with " + name + " failed: " + e.getMessage() + ". " + remedy(e)
                                + security.keyFault().map(fault -> ". " + fault).orElse(""),
                        true));
            }
            return ofProtocol(server, name, security)
                    .or(() -> e instanceof SocketTimeoutException
                            ? Optional.empty()
                            : temporary("the connection to " + address + " failed (" + e.getMessage() + ")"));
        }
        return ofProtocol(server, name, security).or(() -> foreign);
    }

    private static Optional<Fault> temporary(String text) {
        return Optional.of(new Fault(text, false));
    }

    /** Tries the other protocol. A server that expects it closes the connection, or waits for more bytes. */
    private static Optional<Fault> ofProtocol(InetSocketAddress server, String name, ZkSecurity security) {
        if (security.hasTls()) {
            return speaksPlaintext(server)
                    ? Optional.of(new Fault(
                            name + " does not use TLS on this port, but " + ZkTls.ENABLE
                                    + " is true. Connect to its secureClientPort",
                            true))
                    : Optional.empty();
        }
        return speaksTls(server)
                ? Optional.of(new Fault(
                        name + " expects TLS on this port. Set " + ZkTls.ENABLE
                                + "=true and zookeeper.ssl.truststore.location",
                        true))
                : Optional.empty();
    }

    /**
     * Whether one side has deliberately rejected the other. False if the connection was merely closed, as by a server
     * that is starting.
     */
    static boolean isDecision(IOException e) {
        return e instanceof SSLException
                && (rejectsServer(e)
                        || String.valueOf(e.getMessage()).matches(".*(fatal alert|No appropriate protocol).*"));
    }

    private static boolean rejectsServer(IOException e) {
        return Throwables.getCausalChain(e).stream().anyMatch(CertificateException.class::isInstance);
    }

    private static String remedy(IOException e) {
        return rejectsServer(e)
                ? "The server's certificate must be valid, be signed by one in zookeeper.ssl.truststore.location, and name"
                        + " the host that is connected to (" + ZkTls.IDENTIFICATION + ")"
                : "Check that the server trusts the certificate in " + ZkTls.KEY_STORE + ".location, and that it"
                        + " supports zookeeper.ssl.enabled.protocols and zookeeper.ssl.cipher.suites";
    }

    private static boolean isText(String response) {
        return !response.isEmpty() && Character.isLetter(response.charAt(0));
    }

    private static boolean speaksPlaintext(InetSocketAddress server) {
        try {
            return isText(
                    ServerStatus.read(server.getHostString(), server.getPort(), ZkSecurity.NONE, PROBE_TIMEOUT_MS));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean speaksTls(InetSocketAddress server) {
        try {
            Optional<ZkSecurity> defaults = Optional.of(ZkSecurity.NONE);
            return isText(ServerStatus.read(server.getHostString(), server.getPort(), defaults, PROBE_TIMEOUT_MS));
        } catch (IOException e) {
            return isDecision(e);
        }
    }

    /**
     * Describes why a login has failed. To find out, it repeats the client's part of the login, which for Kerberos
     * blocks until the KDC responds.
     */
    private static String ofLogin(ZkSecurity security) {
        if (security.login().isEmpty()) {
            return LOGIN_REQUIRED;
        }
        ZkSecurity.Login login = security.login().get();
        try {
            new LoginContext(login.section(), new SaslClientCallbackHandler(null, "Client")).login();
        } catch (LoginException e) {
            return "the login for ZooKeeper with " + login.origin() + " failed: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        }
        return "ZooKeeper rejected the SASL login with " + login.origin() + ". Check the user name and password, or"
                + " for Kerberos that the KDC knows the server as zookeeper/<host>; and that the server has SASL enabled";
    }
}
