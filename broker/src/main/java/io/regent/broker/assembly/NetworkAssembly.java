package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.registration.AdvertisedAddressCheck;
import io.regent.broker.cluster.registration.ListenerGap;
import io.regent.broker.cluster.registration.SharedAddresses;
import io.regent.broker.cluster.store.SharedStores;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.network.RequestServer;
import io.regent.broker.plugin.PluginGuard;
import io.regent.broker.quota.CallbackMetadata;
import io.regent.broker.quota.ClientQuotas;
import io.regent.broker.security.acl.Authorizers;
import io.regent.broker.security.tls.CertificateChecks;
import io.regent.broker.security.tls.CertificateExpiry;
import io.regent.broker.security.token.DelegationTokens;
import io.regent.common.ExpiryClock;
import io.regent.zk.store.SharedStore;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.util.Scheduler;

/**
 * Assembles a node's listeners, and the quotas, ACLs and delegation tokens that apply to their clients.
 *
 * @param credentials the credentials for SCRAM logins. They cover all mechanisms, since a listener may be added at run
 *     time
 */
record NetworkAssembly(BrokerConfig config, ShutdownStack parts, RequestServer server, CredentialProvider credentials) {

    record Security(Optional<Authorizer> authorizer, Optional<DelegationTokens> tokens) {}

    static NetworkAssembly createServer(BrokerConfig config, ShutdownStack parts) {
        RequestServer server = parts.keep("listeners", new RequestServer(PartSettings.network(config)));
        return new NetworkAssembly(config, parts, server, RequestServer.newCredentials());
    }

    /**
     * The listeners are bound after reading the dynamic configuration, which may replace them and their key stores, and
     * before the registration, which needs the ports.
     */
    void bind(BrokerConfig current, Metrics sensors) {
        DynamicListeners.report(CertificateChecks.of(current, Instant.now()));
        server.authenticateWith(credentials);
        server.bind(PartSettings.network(current));
        server.measureIn(sensors);
    }

    DynamicListeners followListeners(
            Member self, Configuration configuration, Scheduler scheduler, Metrics sensors, HealthFindings findings) {
        CertificateExpiry expiry = new CertificateExpiry(sensors, InstantSource.system());
        expiry.start(scheduler, self.cluster().connection().settings().security()::certificates);
        findings.warningsFrom(() -> expiry.warnings(self.name()));
        DynamicListeners listeners = new DynamicListeners(
                configuration.current(),
                server,
                self.allOutgoing(),
                self.registrar(),
                addresses -> SharedAddresses.in(self.metadata().current()).conflicts(self.id(), addresses),
                expiry,
                scheduler);
        findings.problemsFrom(() -> SharedAddresses.in(self.metadata().current())
                .problemsOf(SharedAddresses.exclusiveTo(configuration.current())));
        findings.warningsFrom(() -> ListenerGap.warnings(self.metadata().current()));
        configuration.dynamic().addListener(listeners);
        findings.warningsFrom(() -> server.warnings(self.name()));
        return listeners;
    }

    void followQuotas(Member self, Configuration configuration, Metrics sensors, Time sensorClock) {
        String key = QuotaConfigs.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG;
        Optional<ClientQuotaCallback> created = PluginClasses.all(config, key, ClientQuotaCallback.class).stream()
                .findFirst();
        Optional<ClientQuotaCallback> callback =
                created.map(plugin -> PluginGuard.around(key, ClientQuotaCallback.class, plugin));
        callback.ifPresent(plugin -> {
            parts.push("quota callback", plugin::close);
            if (created.get() instanceof Reconfigurable reconfigurable) {
                configuration.dynamic().addPlugin(reconfigurable);
            }
            self.metadata()
                    .addListener(
                            new CallbackMetadata(plugin, self.cluster().clusterId(), config.interBrokerListenerName()));
        });
        ClientQuotas quotas = new ClientQuotas(sensors, sensorClock, config, callback);
        configuration.feeds().clients(quotas, credentials);
        server.limitTraffic(quotas);
    }

    /**
     * Returns when the ACLs are loaded. The authorizer starts before the logs, so that a wrong setting shows before a
     * long recovery.
     */
    Security startSecurity(
            Member self,
            Configuration configuration,
            Scheduler scheduler,
            ExpiryClock timeOfDay,
            HealthFindings findings) {
        Optional<Authorizer> authorizer = Authorizers.start(
                configuration.dynamic(),
                Authorizers.Server.of(
                        self.cluster().clusterId(),
                        self.id(),
                        self.registration().endpoints(),
                        config.interBrokerListenerName()),
                () -> reported(SharedStores.ofAcls(config.given()), findings),
                scheduler);
        authorizer.ifPresent(started -> server.authorizeWith(parts.keep("authorizer", started)));
        Optional<DelegationTokens> tokens = DelegationTokens.start(
                config,
                () -> reported(SharedStores.ofTokens(config), findings),
                credentials.tokenCache,
                scheduler,
                timeOfDay);
        tokens.ifPresent(started -> parts.push("delegation tokens", started));
        return new Security(authorizer, tokens);
    }

    private static <K, V> SharedStore<K, V> reported(SharedStore<K, V> store, HealthFindings findings) {
        findings.problemsFrom(store::problems);
        return store;
    }

    void checkAdvertisedAddresses(Member self, BrokerConfig current) {
        String clusterId = self.cluster().clusterId();
        for (OutgoingSecurity security : self.allOutgoing()) {
            self.registration().endpoint(security.listener().value()).ifPresent(advertised -> {
                var check = new AdvertisedAddressCheck(current, self.id(), clusterId, security);
                parts.push("check of the address of " + advertised.listener(), check);
                check.start(advertised, server.boundPort(security.listener()));
            });
        }
    }
}
