package io.regent.controller.zk.cache;

import io.regent.metadata.znode.BadZnodeException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the znodes that cannot be parsed, and logs each once, until it is repaired or fails for another reason.
 * Thread-safe.
 */
public final class BadZnodes {

    private static final Logger LOG = LoggerFactory.getLogger(BadZnodes.class);

    /** Limits the memory in case ZooKeeper is full of garbage. Further znodes are logged, but not counted. */
    private static final int MAX_REMEMBERED = 10_000;

    private final Map<String, String> reasons = new ConcurrentHashMap<>();

    public void report(BadZnodeException bad) {
        if (bad.reason().equals(reasons.get(bad.path()))) {
            return;
        }
        if (reasons.size() < MAX_REMEMBERED) {
            reasons.put(bad.path(), bad.reason());
        }
        LOG.error("{}. The controller ignores this znode until it is repaired.", bad.getMessage());
    }

    /** This znode has been parsed, or does not exist any more. */
    public void resolved(String path) {
        if (reasons.remove(path) != null) {
            LOG.info("Znode {} has been repaired or deleted", path);
        }
    }

    /** Forgets children of this parent that are not among these paths: they do not exist any more. */
    public void retainChildren(String parent, Collection<String> paths) {
        if (!reasons.isEmpty()) {
            Set<String> present = Set.copyOf(paths);
            reasons.keySet().stream()
                    .filter(path -> path.startsWith(parent + "/") && !present.contains(path))
                    .toList()
                    .forEach(this::resolved);
        }
    }

    /** Why each znode cannot be parsed, by path. */
    public SortedMap<String, String> reasons() {
        return new TreeMap<>(reasons);
    }

    public int count() {
        return reasons.size();
    }
}
