package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.plugin.SecurityProviders;
import io.regent.broker.security.tls.AdminTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the {@link AdminEndpoint} if {@code regent.admin.listener} names an address. Used once, by the thread that
 * starts the broker.
 */
public final class AdminListener {
    private static final Logger LOG = LoggerFactory.getLogger(AdminListener.class);

    private final BrokerConfig config;
    private final ShutdownStack parts;
    private Optional<AdminTls> tls = Optional.empty();
    private Optional<AdminEndpoint.Running> running = Optional.empty();

    /**
     * Opens the endpoint, which responds to probes from now until all other parts are closed.
     *
     * @throws StartupException when the address or the certificates cannot be used
     */
    AdminListener(BrokerConfig config, ShutdownStack parts, Metrics sensors) {
        this.config = config;
        this.parts = parts;
        config.adminListener().ifPresent(address -> open(address, sensors));
    }

    /** Responds to probes during work that precedes the broker's start, and that may wait for ZooKeeper. */
    public static void serveDuring(BrokerConfig config, Runnable work) {
        ShutdownStack parts = new ShutdownStack();
        try {
            SecurityProviders.install(config);
            var _ = new AdminListener(config, parts, parts.keep("sensors", new Metrics()));
            work.run();
        } finally {
            parts.closeAll();
        }
    }

    private void open(InetSocketAddress address, Metrics sensors) {
        Optional<AdminEndpoint> endpoint =
                ServiceLoader.load(AdminEndpoint.class).findFirst();
        if (endpoint.isEmpty()) {
            LOG.warn(
                    "{} has no effect, because Regent's view module is not on the class path",
                    RegentConfigs.ADMIN_LISTENER_CONFIG);
            return;
        }
        if (config.getBoolean(RegentConfigs.ADMIN_SSL_ENABLE_CONFIG)) {
            tls = Optional.of(new AdminTls(config, sensors));
        }
        parts.closeLast("admin endpoint", () -> {
            running.ifPresent(AdminEndpoint.Running::close);
            tls.ifPresent(AdminTls::close);
        });
        AdminEndpoint.Protection protection = new AdminEndpoint.Protection(
                tls.map(certificates -> certificates::newEngine),
                RegentConfigs.adminUsers(config.getPassword(RegentConfigs.ADMIN_USERS_CONFIG)),
                hasAuthorizer(config));
        try {
            running = Optional.of(endpoint.get().serve(address, protection));
        } catch (IOException e) {
            throw new StartupException(RegentConfigs.ADMIN_LISTENER_CONFIG + "="
                    + config.getString(RegentConfigs.ADMIN_LISTENER_CONFIG) + " cannot be used: " + e.getMessage());
        }
    }

    private static boolean hasAuthorizer(BrokerConfig config) {
        return !Utils.isBlank(config.getString(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG));
    }

    /** Returns empty if the node has no endpoint. */
    Optional<String> url() {
        return running.map(AdminEndpoint.Running::url);
    }

    /** Serves the other paths too, for as long as the parts that have started so far are open. */
    void show(Scheduler scheduler, Supplier<BrokerInsight> broker) {
        tls.ifPresent(certificates -> {
            long intervalMs = AdminTls.RENEWAL_INTERVAL.toMillis();
            Future<?> renewals = scheduler.schedule("admin-certificates", certificates::renew, intervalMs, intervalMs);
            parts.push("admin endpoint's renewals", () -> renewals.cancel(false));
        });
        running.ifPresent(endpoint -> {
            exposure(config, config.adminListener().orElseThrow()).ifPresent(LOG::warn);
            parts.push("admin endpoint's pages", endpoint.show(broker.get()));
            LOG.info("The live page, metrics and health are at {}", endpoint.url());
        });
    }

    /** A warning if other hosts can read what the ACLs hide, or can see the users' passwords on the network. */
    static Optional<String> exposure(BrokerConfig config, InetSocketAddress address) {
        InetAddress bound = new InetSocketAddress(address.getHostString(), address.getPort()).getAddress();
        if (bound == null || bound.isLoopbackAddress()) {
            return Optional.empty();
        }
        String where =
                RegentConfigs.ADMIN_LISTENER_CONFIG + "=" + config.getString(RegentConfigs.ADMIN_LISTENER_CONFIG);
        boolean hasUsers = config.getPassword(RegentConfigs.ADMIN_USERS_CONFIG) != null;
        if (hasUsers && !config.getBoolean(RegentConfigs.ADMIN_SSL_ENABLE_CONFIG)) {
            return Optional.of(where + " receives passwords from other hosts without encryption. Set "
                    + RegentConfigs.ADMIN_SSL_ENABLE_CONFIG + "=true");
        }
        if (!hasUsers && hasAuthorizer(config)) {
            return Optional.of(
                    where + " shows the names of all topics and groups to other hosts, regardless of ACLs. Set "
                            + RegentConfigs.ADMIN_USERS_CONFIG + ", or use a loopback address");
        }
        return Optional.empty();
    }
}
