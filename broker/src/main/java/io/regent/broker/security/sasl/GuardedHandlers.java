package io.regent.broker.security.sasl;

import io.regent.broker.plugin.PluginGuard;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/** Logs the failures of a listener's callback handlers, which Kafka reports like a wrong password. Thread-safe. */
final class GuardedHandlers {
    private final Map<String, AuthenticateCallbackHandler> byMechanism = new ConcurrentHashMap<>();

    /** @param handlers by mechanism, and the same in each call */
    Map<String, AuthenticateCallbackHandler> of(Map<String, AuthenticateCallbackHandler> handlers) {
        handlers.forEach(
                (name, handler) -> byMechanism.computeIfAbsent(name, mechanism -> guarded(mechanism, handler)));
        return byMechanism;
    }

    private static AuthenticateCallbackHandler guarded(String mechanism, AuthenticateCallbackHandler handler) {
        boolean hasKafkasServer = Stream.of(Security.getProviders())
                .filter(provider -> provider.getService("SaslServerFactory", mechanism) != null)
                .allMatch(GuardedHandlers::isKafkas);
        // Somebody else's SASL server may cast the handler to its own class.
        if (!hasKafkasServer || isKafkas(handler) || handler instanceof SignedTokenValidator) {
            return handler;
        }
        return new PluginGuard(
                        BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG,
                        handler.getClass(),
                        UnsupportedCallbackException.class,
                        SaslException.class)
                .view(AuthenticateCallbackHandler.class, handler, (method, thrown) -> {
                    throw thrown;
                });
    }

    private static boolean isKafkas(Object part) {
        return part.getClass().getName().startsWith("org.apache.kafka.common.");
    }
}
