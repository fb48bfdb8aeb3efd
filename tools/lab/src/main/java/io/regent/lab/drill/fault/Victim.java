package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import java.util.List;

/** The broker that a drill kills. */
public sealed interface Victim {
    /** The words that {@link #parse} reads. */
    List<String> NAMES =
            List.of("controller", "leader", "follower", "each", "coordinator", "zookeeper-leader", "neither", "both");

    /** The active controller at the time of the kill. */
    record Controller() implements Victim {}

    /** The leader of partition 0 at the time of the kill. */
    record Leader() implements Victim {}

    /** The broker that leads most of the topic's partitions, but is not the controller. */
    record Follower() implements Victim {}

    /** The coordinator of the drill's group at the time of the kill. */
    record Coordinator() implements Victim {}

    /** The controller, the leader and the follower in turn. */
    record Each() implements Victim {
        private static final List<Victim> TURNS = List.of(new Controller(), new Leader(), new Follower());
    }

    /** The kind of victim in a round, counted from 1. */
    default Victim in(int round) {
        return this instanceof Each ? Each.TURNS.get((round - 1) % Each.TURNS.size()) : this;
    }

    /** A host or a rack with a ZooKeeper server, chosen by the two roles that it has or lacks. */
    record Roles(boolean controller, boolean zooKeeperLeader) implements Victim {
        private static final List<Victim> TURNS =
                List.of(new Roles(true, false), new Roles(false, true), new Roles(false, false));
    }

    /**
     * As {@link #in}, for the loss of a host or a rack. There, the controller means the controller without ZooKeeper's
     * leader.
     */
    default Victim siteIn(int round) {
        return switch (this) {
            case Each each -> Roles.TURNS.get((round - 1) % Roles.TURNS.size());
            case Controller controller -> new Roles(true, false);
            default -> this;
        };
    }

    /** The broker with this id. */
    record Broker(int id) implements Victim {}

    /** Reads one of the {@link #NAMES} or a broker id. */
    static Victim parse(String text) {
        return switch (text) {
            case "controller" -> new Controller();
            case "leader" -> new Leader();
            case "follower" -> new Follower();
            case "coordinator" -> new Coordinator();
            case "each" -> new Each();
            case "zookeeper-leader" -> new Roles(false, true);
            case "neither" -> new Roles(false, false);
            case "both" -> new Roles(true, true);
            default -> {
                try {
                    int id = Integer.parseInt(text);
                    if (id >= 0) {
                        yield new Broker(id);
                    }
                } catch (NumberFormatException e) {
                    throw unreadable(text, e);
                }
                throw unreadable(text, null);
            }
        };
    }

    private static CommandFailure unreadable(String text, NumberFormatException cause) {
        return new CommandFailure(
                "--victim must be controller, leader, follower, each, coordinator or a broker id, not: " + text
                        + Nearest.hint(text, NAMES),
                cause);
    }
}
