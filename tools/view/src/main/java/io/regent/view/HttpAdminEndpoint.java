package io.regent.view;

import com.sun.management.UnixOperatingSystemMXBean;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.view.cluster.ClientsJson;
import io.regent.view.cluster.ClusterJson;
import io.regent.view.metrics.BrokerMetricsText;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Serves a broker's metrics, its health, the cluster as JSON and the live page, with the JDK's HTTP server.
 * Thread-safe.
 */
public final class HttpAdminEndpoint implements AdminEndpoint {
    /** Connections that wait to be accepted. */
    private static final int BACKLOG = 50;

    private static final String MAX_CONNECTIONS = "jdk.httpserver.maxConnections";

    /** The fraction of the file descriptors that HTTP clients may take. */
    private static final int DESCRIPTOR_SHARE = 10;

    private final long brokerTimeoutMs;

    public HttpAdminEndpoint() {
        this(ClusterReadings.BROKER_TIMEOUT_MS);
    }

    HttpAdminEndpoint(long brokerTimeoutMs) {
        this.brokerTimeoutMs = brokerTimeoutMs;
    }

    @Override
    public Running serve(InetSocketAddress address, Protection protection) throws IOException {
        InetSocketAddress resolved = new InetSocketAddress(address.getHostString(), address.getPort());
        if (resolved.isUnresolved()) {
            throw new IOException("the host name cannot be resolved");
        }
        limitConnections();
        HttpServer server = bind(resolved, protection);
        RequestThreads threads = new RequestThreads();
        AtomicReference<HttpHandler> pages =
                new AtomicReference<>(Pages.onlyAlive("The node is starting, and waits for ZooKeeper"));
        server.createContext("/", exchange -> pages.get().handle(exchange))
                .getFilters()
                .add(threads);
        server.setExecutor(threads);
        server.start();
        String url = (protection.tls().isPresent() ? "https://" : "http://")
                + (address.getHostString().contains(":")
                        ? "[" + address.getHostString() + "]"
                        : address.getHostString())
                + ":" + server.getAddress().getPort() + "/";
        return new Running() {
            private final ShutdownStack shown = new ShutdownStack();

            @Override
            public String url() {
                return url;
            }

            @Override
            public AutoCloseable show(BrokerInsight broker) {
                ClusterReadings readings = new ClusterReadings(
                        broker, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), brokerTimeoutMs);
                ClusterJson cluster = new ClusterJson(broker, readings);
                ClientsJson clients = new ClientsJson(readings, protection);
                BrokerMetricsText metrics = new BrokerMetricsText(broker, readings, cluster::currentOverview);
                AllowedHosts hosts = AllowedHosts.of(address.getHostString(), broker.hosts());
                pages.set(new Pages(broker, cluster, clients, metrics, hosts, protection));
                shown.push("readings", readings);
                shown.push("cluster's history", cluster);
                shown.push("pages", () -> pages.set(Pages.onlyAlive("The node is shutting down")));
                return shown::closeAll;
            }

            @Override
            public void close() {
                server.stop(0);
                threads.close();
                shown.closeAll();
            }
        };
    }

    /**
     * Lowers the limit of broker.jvm, which the JDK reads for its first server. A JVM without that limit is not ours to
     * configure.
     */
    private static void limitConnections() {
        Integer configured = Integer.getInteger(MAX_CONNECTIONS);
        if (configured != null
                && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            long share = system.getMaxFileDescriptorCount() / DESCRIPTOR_SHARE;
            if (share > 0 && share < configured) {
                System.setProperty(MAX_CONNECTIONS, Long.toString(share));
            }
        }
    }

    private static HttpServer bind(InetSocketAddress address, Protection protection) throws IOException {
        if (protection.tls().isEmpty()) {
            return HttpServer.create(address, BACKLOG);
        }
        HttpsServer server = HttpsServer.create(address, BACKLOG);
        server.setHttpsConfigurator(new SuppliedEngines(protection.tls().get()));
        return server;
    }
}
