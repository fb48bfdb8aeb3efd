package io.regent.controller.zk.cache;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;

/**
 * Marks what must be read again after the znode at a path has changed. Tens of thousands of paths may come at once, so
 * it allocates nothing but the topic's name.
 */
final class ChangedPath {

    private static final String TOPICS = TopicZnode.PARENT + "/";
    private static final String CONFIGS = ConfigZnode.EntityType.TOPICS.parent() + "/";
    private static final String PARTITIONS = "/partitions/";
    private static final String STATE = "/state";
    private static final int MAX_DIGITS = 9;

    private ChangedPath() {}

    /**
     * Marks what the znode at this path belongs to. Partitions that are not known are skipped: their state is read once
     * their topic has been.
     */
    static void mark(String path, DirtyZnodes dirty, ClusterImage known) {
        if (path.startsWith(CONFIGS)) {
            markConfig(path, dirty, known);
        } else if (!path.startsWith(TOPICS)) {
            dirty.markNames();
        } else {
            int slash = path.indexOf('/', TOPICS.length());
            if (slash < 0) {
                dirty.markTopic(path.substring(TOPICS.length()));
            } else {
                markState(path, slash, dirty, known);
            }
        }
    }

    /** Whether this is the path of a topic's configuration. */
    static boolean isConfig(String path) {
        return path.startsWith(CONFIGS);
    }

    private static void markConfig(String path, DirtyZnodes dirty, ClusterImage known) {
        String name = path.substring(CONFIGS.length());
        if (known.topic(name).isPresent()) {
            dirty.markConfig(name);
        }
    }

    private static void markState(String path, int slash, DirtyZnodes dirty, ClusterImage known) {
        int from = slash + PARTITIONS.length();
        int to = path.length() - STATE.length();
        if (!path.startsWith(PARTITIONS, slash) || from >= to || !path.endsWith(STATE)) {
            return;
        }
        int partition = number(path, from, to);
        String name = path.substring(TOPICS.length(), slash);
        if (known.topic(name)
                .filter((TopicImage topic) -> topic.hasPartition(partition))
                .isPresent()) {
            dirty.markState(name, partition);
        }
    }

    /** Parses a number of digits only; -1 if there is anything else. */
    private static int number(String path, int from, int to) {
        if (to - from > MAX_DIGITS) {
            return -1;
        }
        int number = 0;
        for (int i = from; i < to; i++) {
            int digit = path.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = 10 * number + digit;
        }
        return number;
    }
}
