package io.regent.admin.inventory;

import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.reading.Software;
import java.util.List;
import java.util.Optional;

/**
 * One node of a cluster. An empty value is not known, except that a node that is not down may have no rack. Immutable.
 *
 * @param reason why the node has not told about itself, if it was asked
 * @param marks "maintenance", "drained" and "abandoned", as far as they apply
 */
record NodeEntry(
        int id,
        Optional<String> address,
        Optional<String> rack,
        Optional<Role> role,
        Optional<Software> software,
        State state,
        Optional<String> reason,
        Optional<List<String>> marks,
        int leaders,
        int replicas) {

    enum Role {
        BROKER,
        CONTROLLER_ONLY
    }

    enum State {
        UP,
        /** It reports that a disk has stalled. */
        STALLED,
        /** The broker responds, but is not in the metadata, as while it starts or is cut off from the others. */
        INACTIVE,
        /** It is live for the cluster, but has not responded to this command. */
        UNREACHABLE,
        DOWN
    }

    Optional<String> version() {
        return software.flatMap(Software::version);
    }

    Document document() {
        return Document.of("id", id)
                .with("address", address)
                .with("rack", rack)
                .with("role", role.map(JsonValues::word))
                .with(Software.fields(software))
                .with("state", state)
                .with("reason", reason)
                .with("marks", marks)
                .with("leaders", leaders)
                .with("replicas", replicas);
    }
}
