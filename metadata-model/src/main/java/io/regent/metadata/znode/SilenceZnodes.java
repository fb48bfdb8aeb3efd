package io.regent.metadata.znode;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the znodes by which Regent's nodes report silent ones. They are ephemeral and empty, so that one listing
 * reads them all; Kafka's nodes and tools ignore them.
 *
 * <p>{@code /regent/silence/3} says that node 3 is a witness, which reports silence. {@code /regent/silence/v2-3-2-5h}
 * is its report in format 2: it gets no responses from the nodes 2 and 5, and the host of 5 accepts connections.
 *
 * <p>In a large cluster, {@code /regent/silence/ring1-3-1f} says that witness 3 knows the first version of the ring of
 * witnesses. The last part is the hash code of its rack, since a rack's name may have any characters.
 *
 * <p>A node that only observes puts {@code observer-} before these names. No version of Regent acts on these.
 *
 * <p>{@code /regent/silence/alive-3} says that node 3 objects if it is accused of being dead. The version of this znode
 * is odd while an accusation stands.
 */
public final class SilenceZnodes {

    public static final String PARENT = "/regent/silence";

    private static final String FORMAT_2 = "v2";
    private static final String HANGS = "h";
    private static final String OBSERVER = "observer-";
    private static final Pattern NODE_ID = Pattern.compile("\\d{1,10}");
    private static final Pattern RING_MEMBER = Pattern.compile("ring1-(\\d+)-(\\p{XDigit}+)");

    /**
     * What a witness reports in one znode.
     *
     * @param silent for each node that does not respond, whether its host accepts connections
     */
    public record Report(int witness, Map<Integer, Boolean> silent) {
        public Report {
            silent = Map.copyOf(silent);
        }
    }

    /** @param rack equal for the witnesses of one rack */
    public record RingMember(int witness, String rack) {}

    private SilenceZnodes() {}

    public static String ringPath(int witness, Optional<String> rack) {
        return PARENT + "/ring1-" + witness + "-"
                + Integer.toHexString(rack.orElse("").hashCode());
    }

    /** The member of the ring that a child's name stands for; empty if it stands for something else. */
    public static Optional<RingMember> ringMember(String child) {
        Matcher name = RING_MEMBER.matcher(child);
        return name.matches() && nodeId(name.group(1)).isPresent()
                ? Optional.of(new RingMember(Integer.parseInt(name.group(1)), name.group(2)))
                : Optional.empty();
    }

    public static String alivePath(int nodeId) {
        return PARENT + "/alive-" + nodeId;
    }

    public static String witnessPath(int witness) {
        return PARENT + "/" + witness;
    }

    /** What an observer writes in place of this path of a witness. */
    public static String ofObserver(String path) {
        return path.replace(PARENT + "/", PARENT + "/" + OBSERVER);
    }

    /** The name that a child would have if its writer did not only observe. */
    public static String asWitness(String child) {
        return child.startsWith(OBSERVER) ? child.substring(OBSERVER.length()) : child;
    }

    public static String path(Report report) {
        StringBuilder path = new StringBuilder(PARENT + "/" + FORMAT_2 + "-" + report.witness());
        new TreeMap<>(report.silent())
                .forEach((id, hangs) -> path.append('-').append(id).append(hangs ? HANGS : ""));
        return path.toString();
    }

    /** The witness that a child's name stands for; empty if it stands for something else. */
    public static OptionalInt witness(String child) {
        return nodeId(child);
    }

    /** The report that a child's name holds; empty if it stands for something else. */
    public static Optional<Report> report(String child) {
        String[] parts = child.split("-", -1);
        if (parts.length < 2 || !parts[0].equals(FORMAT_2) || nodeId(parts[1]).isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, Boolean> silent = new TreeMap<>();
        for (int i = 2; i < parts.length; i++) {
            boolean hangs = parts[i].endsWith(HANGS);
            OptionalInt id = nodeId(hangs ? parts[i].substring(0, parts[i].length() - HANGS.length()) : parts[i]);
            if (id.isEmpty()) {
                return Optional.empty();
            }
            silent.put(id.getAsInt(), hangs);
        }
        return Optional.of(new Report(Integer.parseInt(parts[1]), silent));
    }

    /** Whether this node creates the child with this name, which must not have an observer's prefix. */
    public static boolean isWrittenBy(int nodeId, String child) {
        return witness(child).orElse(-1) == nodeId
                || alivePath(nodeId).equals(PARENT + "/" + child)
                || ringMember(child).map(RingMember::witness).orElse(-1) == nodeId
                || report(child).map(Report::witness).orElse(-1) == nodeId;
    }

    private static OptionalInt nodeId(String text) {
        return NODE_ID.matcher(text).matches() && Long.parseLong(text) <= Integer.MAX_VALUE
                ? OptionalInt.of(Integer.parseInt(text))
                : OptionalInt.empty();
    }
}
