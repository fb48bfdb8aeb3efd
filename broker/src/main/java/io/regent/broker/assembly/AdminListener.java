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
        try {
            running = Optional.of(endpoint.get().serve(address, protection(config, tls)));
        } catch (IOException e) {
            throw new StartupException(RegentConfigs.ADMIN_LISTENER_CONFIG + "="
                    + config.getString(RegentConfigs.ADMIN_LISTENER_CONFIG) + " cannot be used: " + e.getMessage());
        }
    }

    static AdminEndpoint.Protection protection(BrokerConfig config, Optional<AdminTls> tls) {
        InetSocketAddress address = config.adminListener().orElseThrow();
        InetAddress bound = new InetSocketAddress(address.getHostString(), address.getPort()).getAddress();
        return new AdminEndpoint.Protection(
                tls.map(certificates -> certificates::newEngine),
                RegentConfigs.adminUsers(config.getPassword(RegentConfigs.ADMIN_USERS_CONFIG)),
                !Utils.isBlank(config.getString(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG)),
                bound != null && bound.isLoopbackAddress());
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
            AdminEndpoint.Protection protection = protection(config, tls);
            exposure(protection).ifPresent(LOG::warn);
            parts.push("admin endpoint's pages", endpoint.show(broker.get()));
            if (protection.hidesNames()) {
                LOG.info(
                        "Health, and metrics without names, are at {}. With an authorizer, the live page and the other metrics need {}",
                        endpoint.url(),
                        RegentConfigs.ADMIN_USERS_CONFIG);
            } else {
                LOG.info("The live page, metrics and health are at {}", endpoint.url());
            }
        });
    }

    /** A warning if other hosts can see the users' passwords on the network. */
    static Optional<String> exposure(AdminEndpoint.Protection protection) {
        return protection.isLocal()
                        || protection.users().isEmpty()
                        || protection.tls().isPresent()
                ? Optional.empty()
                : Optional.of(RegentConfigs.ADMIN_LISTENER_CONFIG
                        + " receives passwords from other hosts without encryption. Set "
                        + RegentConfigs.ADMIN_SSL_ENABLE_CONFIG + "=true");
    }
}
