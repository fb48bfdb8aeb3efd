package io.regent.controller.zk.cache;

import io.regent.common.HealthFinding;
import io.regent.metadata.znode.BadZnodeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** One tool can break thousands of znodes, so a report has only this many findings. */
    private static final int MAX_WARNINGS = 10;

    private static final Pattern OF_TOPIC = Pattern.compile("^(/(?:brokers|config)/topics/)([^/]+)");
    private static final HealthFinding.Kind UNREADABLE = new HealthFinding.Kind(
            "znode-unreadable",
            "the controller ignores znode {}, because it cannot be parsed; write valid content to it");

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

    /** Returns warnings that name the znodes. A path has TOPIC for a topic's name, which not every client may see. */
    public List<HealthFinding> warnings() {
        SortedMap<String, List<String>> topicsByPath = new TreeMap<>();
        for (String path : reasons.keySet()) {
            Matcher ofTopic = OF_TOPIC.matcher(path);
            List<String> topics = topicsByPath.computeIfAbsent(ofTopic.replaceFirst("$1TOPIC"), _ -> new ArrayList<>());
            if (ofTopic.find(0)) {
                topics.add(ofTopic.group(2));
            }
        }
        return topicsByPath.entrySet().stream()
                .limit(MAX_WARNINGS)
                .map(found -> UNREADABLE.of(found.getKey()).withTopics(found.getValue()))
                .toList();
    }

    public int count() {
        return reasons.size();
    }
}
