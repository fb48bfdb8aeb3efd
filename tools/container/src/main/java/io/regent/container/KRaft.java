package io.regent.container;

import io.regent.admin.common.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/** Explains why variables for KRaft cannot be honoured. */
final class KRaft {

    private static final String VARIABLES =
            "CLUSTER_ID|KAFKA_(CLUSTER_ID|KRAFT_.*|SKIP_KRAFT_STORAGE_INIT|CONTROLLER_(USER|PASSWORD))";

    private KRaft() {}

    /** @throws CommandFailure if the cluster is meant to run in KRaft mode */
    static void refuse(Draft draft) {
        boolean isEnabled = draft.take("KAFKA_ENABLE_KRAFT")
                .filter(value -> value.matches("(?i)yes|true|1"))
                .isPresent();
        boolean hasRoles =
                draft.get("process.roles").filter(roles -> !roles.isEmpty()).isPresent();
        boolean hasVoters = draft.get("controller.quorum.voters")
                .filter(voters -> !voters.isEmpty())
                .isPresent();
        if (hasRoles || ((isEnabled || hasVoters) && !draft.has(Setup.ZOOKEEPER_CONNECT))) {
            List<String> names = draft.variablesLike(
                    "KAFKA_(CFG_)?(PROCESS_ROLES|ENABLE_KRAFT|CONTROLLER_(QUORUM_.*|LISTENER_NAMES))");
            throw new CommandFailure(
                    "this configuration is for KRaft mode (process.roles, controller.quorum.voters), but Regent elects its"
                            + " controller in ZooKeeper and cannot open KRaft's data. Remove "
                            + (names.isEmpty() ? "these keys" : String.join(", ", names))
                            + " and the controller's listener. Then set KAFKA_ZOOKEEPER_CONNECT, or leave it out for a single broker with its own ZooKeeper");
        }
        List<String> unused = new ArrayList<>(draft.variablesLike(VARIABLES));
        unused.stream()
                .filter(name -> name.startsWith("KAFKA_"))
                .map(Variables::keyOf)
                .forEach(draft.overrides()::remove);
        if (isEnabled) {
            unused.add("KAFKA_ENABLE_KRAFT");
        }
        draft.noEffect(unused, "Regent has no KRaft mode; ZooKeeper holds the cluster's id and metadata");
    }
}
