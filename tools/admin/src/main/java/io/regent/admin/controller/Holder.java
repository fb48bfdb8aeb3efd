package io.regent.admin.controller;

import io.regent.admin.common.CommandFailure;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;

/**
 * The node that holds {@code /controller}. Each term has another value.
 *
 * @param epochVersion the version of {@code /controller_epoch}, with which a write can be limited to this term
 * @param sinceMs when the znode was created, by ZooKeeper's clock
 */
public record Holder(int id, int epoch, int epochVersion, long sinceMs, boolean isKRaft) {
    static final List<String> PATHS = List.of(ControllerZnode.PATH, ControllerEpochZnode.PATH);

    /**
     * @param znodes those of {@link #PATHS}
     * @throws CommandFailure if one cannot be parsed, or only the epoch is missing
     */
    static Optional<Holder> of(List<Optional<Znode>> znodes) {
        return znodes.getFirst().map(controller -> {
            Znode epoch = znodes.getLast()
                    .orElseThrow(() -> new CommandFailure(ControllerEpochZnode.PATH + " is missing in ZooKeeper"));
            try {
                ControllerZnode.Content content = ControllerZnode.decode(controller.data());
                return new Holder(
                        content.brokerId(),
                        ControllerEpochZnode.decode(epoch.data()),
                        epoch.version(),
                        controller.createdMs(),
                        content.isKRaft());
            } catch (BadZnodeException e) {
                throw new CommandFailure("cannot read the controller: " + e.getMessage(), e);
            }
        });
    }

    String text() {
        return (isKRaft ? "KRaft node " : "node ") + id + " is the controller, with epoch " + epoch;
    }
}
