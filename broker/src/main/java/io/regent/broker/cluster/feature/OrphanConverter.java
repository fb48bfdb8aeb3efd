package io.regent.broker.cluster.feature;

import io.regent.broker.group.OrphanedGroups;
import io.regent.zk.client.ZkSession;

/** Makes this broker convert its {@link OrphanedGroups}, after each load and each change of the features. */
public final class OrphanConverter implements AutoCloseable {
    private final RepeatedStep steps;

    public OrphanConverter(ZkSession session, FeatureMirror mirror, OrphanedGroups orphans) {
        steps = new RepeatedStep(
                "convert the groups of a removed feature",
                session.thread(),
                orphans::mayExist,
                () -> orphans.step(mirror::isKnownToBeOff, mirror::refresh));
        orphans.onSuspicion(steps::wake);
        mirror.onChange(orphans::suspect);
        steps.wake();
    }

    @Override
    public void close() {
        steps.stop();
    }
}
