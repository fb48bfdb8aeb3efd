package io.regent.broker.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.NodeRegistration;
import io.regent.broker.cluster.registration.SharedAddresses;
import io.regent.broker.config.ConfigLayers;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.network.RequestServer;
import io.regent.broker.security.tls.CertificateChecks;
import io.regent.broker.security.tls.CertificateChecks.Finding;
import io.regent.broker.security.tls.CertificateExpiry;
import io.regent.broker.security.tls.ListenerStores;
import io.regent.broker.security.tls.ReplacedStores;
import io.regent.broker.security.tls.TlsContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies dynamic configuration to the listeners: opens and closes them, renews their stores, and keeps the
 * registration current. Thread-safe; its methods read files and bind ports.
 */
final class DynamicListeners implements DynamicConfig.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicListeners.class);

    /**
     * How often the store files are checked for changes. The check is cheap, because it reads only their modification
     * times.
     */
    private static final long FILE_CHECK_INTERVAL_MS = 5_000;

    private final RequestServer server;
    private final List<OutgoingSecurity> outgoing;
    private final NodeRegistration registration;
    private final Function<List<String>, List<io.regent.metadata.Finding>> conflicts;
    private final CertificateExpiry expiry;
    private final Scheduler scheduler;
    private BrokerConfig applied;

    @GuardedBy("this")
    private boolean followsFiles;

    /** The listeners whose new stores the connections to other nodes have yet to load. */
    @GuardedBy("this")
    private final Set<ListenerName> outgoingBehind = new HashSet<>();

    /** Why the changed files of a listener were last refused, so that each reason is logged once. */
    @GuardedBy("this")
    private final Map<ListenerName, String> refusals = new HashMap<>();

    /**
     * @param atStart the configuration with which the server and the outgoing connections were set up
     * @param conflicts finds the other nodes that advertise any of the given addresses
     */
    DynamicListeners(
            BrokerConfig atStart,
            RequestServer server,
            List<OutgoingSecurity> outgoing,
            NodeRegistration registration,
            Function<List<String>, List<io.regent.metadata.Finding>> conflicts,
            CertificateExpiry expiry,
            Scheduler scheduler) {
        this.applied = atStart;
        this.server = server;
        this.outgoing = outgoing;
        this.registration = registration;
        this.conflicts = conflicts;
        this.expiry = expiry;
        this.scheduler = scheduler;
    }

    /**
     * Logs the findings that are warnings.
     *
     * @throws ConfigException if any finding is fatal
     */
    static void report(List<Finding> findings) {
        findings.stream().filter(finding -> !finding.fatal()).forEach(finding -> LOG.warn("{}", finding.message()));
        refuseFatal(findings);
    }

    private static void refuseFatal(List<Finding> findings) {
        List<String> fatal =
                findings.stream().filter(Finding::fatal).map(Finding::message).toList();
        if (!fatal.isEmpty()) {
            throw new ConfigException(String.join("; ", fatal));
        }
    }

    @Override
    public synchronized void validate(AbstractConfig proposed) {
        ListenerChanges changes = new ListenerChanges(applied, (BrokerConfig) proposed);
        changes.check();
        refuseTakenAddresses(changes);
        withTls(changes.next(), changes.opened()).forEach(stores -> refuseFatal(findings(stores)));
        forKeptTls(changes, changes::changesStores, (stores, tls) -> tls.validateRenewal(stores.values()));
        if (!changes.opened().isEmpty()) {
            server.validate(PartSettings.network(changes.next()));
        }
    }

    /** Only new addresses count, so that an existing conflict does not block other changes. */
    private void refuseTakenAddresses(ListenerChanges changes) {
        List<String> added = new ArrayList<>(SharedAddresses.exclusiveTo(changes.next()));
        added.removeAll(SharedAddresses.exclusiveTo(changes.now()));
        conflicts.apply(added).stream().findFirst().ifPresent(conflict -> {
            throw new ConfigException(conflict.message() + " " + conflict.remedy());
        });
    }

    @Override
    public synchronized void reloadFiles(AbstractConfig proposed) {
        ListenerChanges changes = new ListenerChanges(applied, (BrokerConfig) proposed);
        forKeptTls(changes, name -> !changes.changesStores(name), this::renew);
    }

    @Override
    public synchronized void configured(ConfigLayers now) {
        ListenerChanges changes = new ListenerChanges(applied, (BrokerConfig) now.effective());
        applied = changes.next();
        server.reconfigure(PartSettings.network(applied));
        advertise();
        watchCertificates();
        followFiles();
        changes.kept().forEach(endpoint -> logDeferred(changes, ListenerConfig.nameOf(endpoint)));
        forKeptTls(changes, changes::changesStores, this::renew);
        withTls(applied, changes.opened()).forEach(stores -> report(findings(stores)));
    }

    /** Renews stores whenever their files change. A node without TLS needs no timer for that. */
    private synchronized void followFiles() {
        if (!followsFiles && !ListenerStores.of(applied).isEmpty()) {
            followsFiles = true;
            var _ = scheduler.schedule(
                    "store-files", this::reloadChangedFiles, FILE_CHECK_INTERVAL_MS, FILE_CHECK_INTERVAL_MS);
        }
    }

    private synchronized void reloadChangedFiles() {
        for (ListenerStores stores : ListenerStores.of(applied)) {
            try {
                forKeptTls(new ListenerChanges(applied, applied), stores.name()::equals, this::loadReplaced);
                refusals.remove(stores.name());
            } catch (ConfigException e) {
                if (!e.getMessage().equals(refusals.put(stores.name(), e.getMessage()))) {
                    LOG.warn("A store has changed, but the previous one stays in use. {}", e.getMessage());
                }
            }
        }
    }

    /** Puts the listeners that are open into the registration. */
    synchronized void advertise() {
        List<Endpoint> open = applied.advertisedListeners().stream()
                .filter(endpoint -> server.isBound(ListenerConfig.nameOf(endpoint)))
                .toList();
        registration.advertise(BrokerIdentity.endpoints(open, server::boundPort));
    }

    private static void logDeferred(ListenerChanges changes, ListenerName listener) {
        Set<String> keys = changes.deferredKeys(listener);
        if (!keys.isEmpty()) {
            LOG.warn(
                    "Listener {} is open already, so the change of {} applies from the next start",
                    listener.value(),
                    keys);
        }
    }

    private void renew(ListenerStores stores, TlsContext tls) {
        if (tls.renew(stores.values())) {
            renewed(stores);
        }
    }

    private synchronized void loadReplaced(ListenerStores stores, TlsContext tls) {
        if (ReplacedStores.load(stores, tls, Instant.now()) || outgoingBehind.contains(stores.name())) {
            renewed(stores);
        }
    }

    private synchronized void renewed(ListenerStores stores) {
        outgoingBehind.add(stores.name());
        watchCertificates();
        outgoing.stream()
                .filter(each -> each.listener().equals(stores.name()))
                .forEach(each -> each.renewStores(stores.config()));
        outgoingBehind.remove(stores.name());
        LOG.info(
                "Listener {} uses its renewed stores for new connections",
                stores.name().value());
        report(findings(stores));
    }

    /**
     * Runs the action on each chosen TLS listener that stays open.
     *
     * @throws ConfigException naming the keys and files, if the action fails
     */
    private void forKeptTls(
            ListenerChanges changes, Predicate<ListenerName> chosen, BiConsumer<ListenerStores, TlsContext> action) {
        for (ListenerStores stores : withTls(changes.next(), changes.kept())) {
            try {
                server.tls(stores.name())
                        .filter(tls -> chosen.test(stores.name()))
                        .ifPresent(tls -> action.accept(stores, tls));
            } catch (KafkaException refused) {
                refuseFatal(findings(stores));
                throw new ConfigException("Listener " + stores.name().value() + " keeps its stores, since "
                        + stores.describe() + " cannot replace them: " + refused.getMessage());
            }
        }
    }

    private void watchCertificates() {
        Map<ListenerStores, TlsContext> inUse = new HashMap<>();
        ListenerStores.of(applied)
                .forEach(stores -> server.tls(stores.name()).ifPresent(tls -> inUse.put(stores, tls)));
        expiry.watch(inUse);
    }

    private static List<ListenerStores> withTls(BrokerConfig config, List<Endpoint> among) {
        List<ListenerName> names = among.stream().map(ListenerConfig::nameOf).toList();
        return ListenerStores.of(config).stream()
                .filter(stores -> names.contains(stores.name()))
                .toList();
    }

    private static List<Finding> findings(ListenerStores stores) {
        return CertificateChecks.of(stores, Instant.now());
    }
}
