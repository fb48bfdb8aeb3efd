package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.security.tls.AdminTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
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
record AdminListener(BrokerConfig config, ShutdownStack parts, Scheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(AdminListener.class);

    /** @throws StartupException when the address or the certificates cannot be used */
    void serve(Supplier<BrokerInsight> broker) {
        Optional<InetSocketAddress> address = config.adminListener();
        if (address.isEmpty()) {
            return;
        }
        Optional<AdminEndpoint> endpoint =
                ServiceLoader.load(AdminEndpoint.class).findFirst();
        if (endpoint.isEmpty()) {
            LOG.warn(
                    "{} has no effect, because Regent's view module is not on the class path",
                    RegentConfigs.ADMIN_LISTENER_CONFIG);
            return;
        }
        BrokerInsight insight = broker.get();
        AdminEndpoint.Protection protection = new AdminEndpoint.Protection(
                tls(insight.sensors()), RegentConfigs.adminUsers(config.getPassword(RegentConfigs.ADMIN_USERS_CONFIG)));
        exposure(config, address.get()).ifPresent(LOG::warn);
        try {
            AdminEndpoint.Running running = endpoint.get().serve(address.get(), protection, insight);
            parts.push("admin endpoint", running);
            LOG.info("The live page, metrics and health are at {}", running.url());
        } catch (IOException e) {
            throw new StartupException(RegentConfigs.ADMIN_LISTENER_CONFIG + "="
                    + config.getString(RegentConfigs.ADMIN_LISTENER_CONFIG) + " cannot be used: " + e.getMessage());
        }
    }

    private Optional<Supplier<SSLEngine>> tls(Metrics sensors) {
        if (!config.getBoolean(RegentConfigs.ADMIN_SSL_ENABLE_CONFIG)) {
            return Optional.empty();
        }
        AdminTls tls = parts.keep("admin endpoint's certificates", new AdminTls(config, sensors));
        long intervalMs = AdminTls.RENEWAL_INTERVAL.toMillis();
        Future<?> renewals = scheduler.schedule("admin-certificates", tls::renew, intervalMs, intervalMs);
        parts.push("admin endpoint's renewals", () -> renewals.cancel(false));
        return Optional.of(tls::newEngine);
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
        if (!hasUsers && !Utils.isBlank(config.getString(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG))) {
            return Optional.of(
                    where + " shows the names of all topics and groups to other hosts, regardless of ACLs. Set "
                            + RegentConfigs.ADMIN_USERS_CONFIG + ", or use a loopback address");
        }
        return Optional.empty();
    }
}
