package io.regent.broker.cluster;

import java.util.Map;

/**
 * The configuration of one entity in ZooKeeper, with the zxid of its last change. Immutable.
 *
 * @param exists whether the entity exists in ZooKeeper, perhaps without overrides
 * @param changedAt the latest zxid that changed it, or that may have removed it
 */
public record VersionedConfig(Map<String, String> overrides, boolean exists, long changedAt) {

    public VersionedConfig {
        overrides = Map.copyOf(overrides);
    }
}
