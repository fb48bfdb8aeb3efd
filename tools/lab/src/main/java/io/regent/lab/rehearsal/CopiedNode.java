package io.regent.lab.rehearsal;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/**
 * A node of Kafka in a {@link ClusterCopy}.
 *
 * @param oldProperties its file for ZooKeeper mode; a dedicated controller has that of a broker
 * @param clientPort empty for a dedicated controller
 * @param controllerPort unused unless the node is among the voters
 */
record CopiedNode(int id, Path directory, Path oldProperties, OptionalInt clientPort, int controllerPort) {
    static final String HOST = "127.0.0.1";

    String name() {
        return (clientPort.isPresent() ? "broker " : "controller ") + id;
    }

    Path newProperties() {
        return directory.resolve("kraft.properties");
    }

    Path log() {
        return directory.resolve("kafka.log");
    }

    String asVoter() {
        return id + "@" + HOST + ":" + controllerPort;
    }

    /** The arguments that select this node in {@code apply} and {@code undo}. */
    List<Object> arguments() {
        return clientPort.isPresent()
                ? List.of(oldProperties)
                : List.of(oldProperties, "--controller", id, "--metadata-dir", directory.resolve("data"));
    }
}
