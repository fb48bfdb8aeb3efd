package io.regent.controller.zk.cache;

import io.regent.controller.core.event.Event.ObservedTopic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Is notified by a {@link TopicCache}, on the session's thread. */
public interface TopicCacheListener {
    /** All dirty znodes have been read. Only while taking over; may be called several times. */
    void ready();

    /** All known changes of topics have been read and reported. Only while active. */
    void caughtUp();

    /** Topics have been created, changed or deleted. Only while active. */
    void topicsChanged(List<ObservedTopic> topics);

    /** Topics' configuration overrides have changed; the map holds the new ones. Only while active. */
    void configsChanged(SortedMap<String, Map<String, String>> overrides);

    /** A topic's znode that could not be parsed has changed. Only while active. */
    void unreadableZnodeChanged(String path);

    /** Reading failed, for another reason than a lost connection. Only while taking over. */
    void readFailed(String reason);
}
