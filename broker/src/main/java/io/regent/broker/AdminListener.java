package io.regent.broker;

import io.regent.broker.lifecycle.ShutdownStack;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the {@link AdminEndpoint} if {@code regent.admin.listener} names an address. Used once, by the thread that starts the broker. */
record AdminListener(BrokerConfig config, ShutdownStack parts) {
    private static final Logger LOG = LoggerFactory.getLogger(AdminListener.class);

    /** @throws StartupException when the address cannot be used */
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
        try {
            AdminEndpoint.Running running = endpoint.get().serve(address.get(), broker.get());
            parts.push("admin endpoint", running);
            LOG.info("The live page, metrics and health are at {}", running.url());
        } catch (IOException e) {
            throw new StartupException(RegentConfigs.ADMIN_LISTENER_CONFIG + "="
                    + config.getString(RegentConfigs.ADMIN_LISTENER_CONFIG) + " cannot be used: " + e.getMessage());
        }
    }
}
