package io.regent.broker.group.port;

import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.metadata.znode.StoredTopic;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.server.authorizer.Authorizer;

/** What the group coordinator knows of the cluster. Any thread may call it; no call blocks. */
public interface GroupContext {

    /** The topics that the controller has announced so far. */
    TopicSnapshot topics();

    /** Runs the listener after each announcement, when {@link #topics} already includes it. */
    void addListener(Runnable listener);

    /** Whether the broker has started so recently that the controller may not have announced all partitions yet. */
    boolean isStarting();

    /** Whether a topic that existed at the broker's start has yet to be announced. */
    boolean awaitsTopics();

    /**
     * Reads which of these topics ZooKeeper has, at some time after this call.
     *
     * @param lastCommitMs for each name, the time of the newest commit in question
     */
    CompletableFuture<Map<String, StoredTopic>> storedTopics(Map<String, Long> lastCommitMs);

    /** The authorizer that decides which topics a member's regular expression may match. */
    Optional<Authorizer> authorizer();
}
