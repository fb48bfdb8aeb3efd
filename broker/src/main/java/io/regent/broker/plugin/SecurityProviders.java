package io.regent.broker.plugin;

import io.regent.broker.config.PluginClasses;
import java.security.Security;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs the providers of {@code security.providers} in the JVM, where the other plug-ins find them. Stateless. */
public final class SecurityProviders {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityProviders.class);
    private static final String KEY = SecurityConfig.SECURITY_PROVIDERS_CONFIG;

    private SecurityProviders() {}

    /** Puts them before the JVM's own, in their order. One that fails is logged and left out, as in Kafka. */
    public static void install(AbstractConfig config) {
        for (SecurityProviderCreator creator :
                PluginClasses.all(config, KEY, SecurityProviderCreator.class).reversed()) {
            try {
                Security.insertProviderAt(creator.getProvider(), 1);
            } catch (RuntimeException | LinkageError e) {
                LOG.error(
                        "{}; the broker continues without this provider",
                        PluginClasses.failure(KEY, creator.getClass().getName(), e));
            }
        }
    }
}
