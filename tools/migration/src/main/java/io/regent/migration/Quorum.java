package io.regent.migration;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The KRaft controllers, and how all nodes reach them. Immutable.
 *
 * @param voters the address of each controller, by node id
 * @param listener the name of the controller listener
 * @param password with which nodes log in there, if they have to
 */
public record Quorum(SortedMap<Integer, String> voters, String listener, String password) {
    private static final Pattern VOTER = Pattern.compile("(\\d{1,9})@((?:[\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5}))");
    private static final int MAX_PORT = 65_535;

    /** @throws CommandFailure unless the text is a valid {@code controller.quorum.voters} */
    public static SortedMap<Integer, String> parseVoters(String text) {
        SortedMap<Integer, String> voters = new TreeMap<>();
        for (String entry : Splitter.on(',').trimResults().split(text)) {
            Matcher voter = VOTER.matcher(entry);
            if (!voter.matches() || voter.group(2).startsWith("0.0.0.0:")) {
                throw new CommandFailure("--controllers: '" + entry
                        + "' is not ID@HOST:PORT with a host that the other nodes can reach");
            }
            CommandFailure.requireWithin("a port in --controllers", Integer.parseInt(voter.group(3)), 1, MAX_PORT);
            if (voters.containsValue(voter.group(2))
                    || voters.put(Integer.valueOf(voter.group(1)), voter.group(2)) != null) {
                throw new CommandFailure("--controllers: the id or the address of '" + entry + "' is given twice");
            }
        }
        return voters;
    }

    /** Many clusters already have a listener with the usual name, as their {@code control.plane.listener.name}. */
    public static String listenerBeside(Set<String> taken) {
        return taken.contains("CONTROLLER") ? "KRAFT" : "CONTROLLER";
    }

    /** As {@code controller.quorum.voters}. */
    @Override
    public String toString() {
        return Joiner.on(',').withKeyValueSeparator('@').join(voters);
    }
}
