package io.regent.broker.cluster.feature;

import io.regent.controller.zk.shared.ClusterZnodes;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Feature;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the registered nodes that lack an enabled feature. No metadata lists them, but each can become the controller.
 * Only the active controller looks for them, and only while a feature is enabled. Thread-safe; no call blocks.
 */
public final class IncompatibleNodes {
    /** How often the owner should call {@link #refresh}. */
    public static final long REFRESH_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(IncompatibleNodes.class);

    private final ClusterZnodes znodes;
    private final FeatureMirror mirror;
    private final BooleanSupplier isController;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile List<BrokerRegistration> registered = List.of();

    public IncompatibleNodes(ClusterZnodes znodes, FeatureMirror mirror, BooleanSupplier isController) {
        this.znodes = znodes;
        this.mirror = mirror;
        this.isController = isController;
    }

    public void refresh() {
        if (!isController.getAsBoolean() || mirror.features().active().isEmpty()) {
            registered = List.of();
        } else if (reading.compareAndSet(false, true)) {
            var unused = znodes.brokers()
                    .thenAcceptBoth(
                            znodes.controllerOnlyNodes(),
                            (brokers, controllers) -> registered = Stream.concat(brokers.stream(), controllers.stream())
                                    .toList())
                    .whenComplete((done, failure) -> {
                        reading.set(false);
                        if (failure != null) {
                            LOG.debug("Cannot read the registrations; the last ones stay in use", failure);
                        }
                    });
        }
    }

    /** One clause for each such node. */
    public List<String> describe() {
        List<Feature> enabled = mirror.features().active();
        return registered.stream()
                .filter(node -> !enabled.stream().allMatch(feature -> feature.isSupportedBy(node)))
                .map(node -> "node " + node.id() + " does not support the enabled features " + enabled
                        + ", and could become the controller; stop it")
                .toList();
    }
}
