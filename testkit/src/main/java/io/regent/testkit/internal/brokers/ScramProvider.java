package io.regent.testkit.internal.brokers;

import io.regent.testkit.internal.ClusterPlan;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;

/**
 * Offers the SCRAM of the brokers' libraries to the brokers, and to nobody else.
 *
 * <p>Kafka registers its SCRAM with the JVM under fixed names, and only the first copy of Kafka to do so succeeds. The
 * brokers and the test each have a copy, and one copy's SCRAM does not understand the other's callbacks. So the fixed
 * names are left to the test.
 */
final class ScramProvider extends Provider {

    private static final long serialVersionUID = 1;

    private static final String NAME = "Regent test kit SCRAM";
    private static final ClassLoader LIBRARIES = ScramLoginModule.class.getClassLoader();

    private ScramProvider() {
        super(NAME, "1", "SCRAM for the brokers of Regent's test kit");
        for (String mechanism : ScramMechanism.mechanismNames()) {
            for (String type : List.of("SaslServerFactory", "SaslClientFactory")) {
                putService(new Service(this, type, mechanism, Factory.class.getName(), null, null) {
                    @Override
                    public Object newInstance(Object none) {
                        return new Factory();
                    }
                });
            }
        }
    }

    /** Does nothing where the brokers share the test's class path. */
    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    static synchronized void install() {
        if (LIBRARIES == ClusterPlan.class.getClassLoader()) {
            return;
        }
        // The class registers Kafka's providers when it is initialized, which must not happen after the removal.
        var _ = new ScramLoginModule();
        Stream.of(Security.getProviders())
                .filter(provider -> provider.getClass().getClassLoader() == LIBRARIES)
                .filter(provider -> provider.getName().startsWith("SASL/SCRAM"))
                .forEach(provider -> Security.removeProvider(provider.getName()));
        Security.insertProviderAt(new ScramProvider(), 1);
    }

    static synchronized void uninstall() {
        Security.removeProvider(NAME);
    }

    /** Returns null to callers outside the brokers, which makes the JVM try the next provider. */
    private static final class Factory implements SaslServerFactory, SaslClientFactory {

        @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
        private static boolean isOfBrokers(CallbackHandler handler) {
            return handler != null && handler.getClass().getClassLoader() == LIBRARIES;
        }

        @Override
        public SaslServer createSaslServer(
                String mechanism, String protocol, String server, Map<String, ?> properties, CallbackHandler handler)
                throws SaslException {
            return isOfBrokers(handler)
                    ? new ScramSaslServer.ScramSaslServerFactory()
                            .createSaslServer(mechanism, protocol, server, properties, handler)
                    : null;
        }

        @Override
        public SaslClient createSaslClient(
                String[] mechanisms,
                String authorizationId,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler)
                throws SaslException {
            return isOfBrokers(handler)
                    ? new ScramSaslClient.ScramSaslClientFactory()
                            .createSaslClient(mechanisms, authorizationId, protocol, server, properties, handler)
                    : null;
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> properties) {
            return ScramMechanism.mechanismNames().toArray(String[]::new);
        }
    }
}
