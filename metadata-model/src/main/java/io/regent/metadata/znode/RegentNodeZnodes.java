package io.regent.metadata.znode;

import com.google.common.primitives.Ints;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Registrations of Regent's nodes that Kafka's znodes have no place for. Ephemeral, in the format of
 * {@link BrokerZnode}; Kafka's nodes and tools ignore them.
 */
public final class RegentNodeZnodes {

    /** The parent of the controllers without the broker role, which are not under {@link BrokerZnode#PARENT}. */
    public static final String CONTROLLERS = "/regent/controllers";

    /** The parent of the preferred controllers. */
    public static final String PREFERRED = "/regent/preferred";

    /** An id with at most so many digits fits an int. */
    private static final Pattern ID = Pattern.compile("\\d{1,10}");

    private static final String NOMINEE = "nominee-";

    private RegentNodeZnodes() {}

    /** An ephemeral znode without data. While it exists, this node is preferred instead of the registered ones. */
    public static String nominationPath(int nodeId) {
        return PREFERRED + "/" + NOMINEE + nodeId;
    }

    /** The nominated nodes among the children of {@link #PREFERRED}. */
    public static Set<Integer> nominees(Collection<String> children) {
        return ids(children.stream()
                .filter(name -> name.startsWith(NOMINEE))
                .map(name -> name.substring(NOMINEE.length()))
                .toList());
    }

    /** The node ids in the names of one parent's children; other names are ignored. */
    public static Set<Integer> ids(Collection<String> children) {
        return children.stream()
                .filter(ID.asMatchPredicate())
                .map(Ints::tryParse)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
