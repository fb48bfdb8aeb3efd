package io.regent.lab.bench.broker;

import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * All partitions of a benchmark, with consecutive numbers, and their replicas. Brokers 1, 2 and 3 are the preferred
 * leaders of a third each. The second replica is on a broker from 4 on, which becomes the leader when the first one
 * stops.
 *
 * <p>Any thread may read; one thread adds topics.
 */
public final class Catalog {
    /** Brokers 1 to this number are the preferred leaders. */
    public static final int LEADERS = 3;

    /** With at least two further brokers, the leaders of a stopped broker are spread over several. */
    public static final int MIN_BROKERS = LEADERS + 2;

    private static final int REPLICATION_FACTOR = 3;

    private final int brokers;
    private final int capacity;
    private final Map<String, Topic> byName = new ConcurrentHashMap<>();
    private final List<Topic> topics = new CopyOnWriteArrayList<>();
    private volatile int size;

    /**
     * A topic.
     *
     * @param id the id in ZooKeeper, or {@link TopicId#NONE} if the controller chooses it
     * @param first the number of its partition 0
     */
    public record Topic(String name, TopicId id, int first, int partitions) {}

    /**
     * @param brokers number of brokers; their ids are 1 to this number
     * @param capacity the highest number of partitions, with those that are created later
     */
    public Catalog(int brokers, int capacity) {
        if (brokers < MIN_BROKERS) {
            throw new IllegalArgumentException("at least " + MIN_BROKERS + " brokers are needed, not " + brokers);
        }
        this.brokers = brokers;
        this.capacity = capacity;
    }

    /** Adds the topics of the start, all at once: each change copies the list. */
    public void addAll(int partitions, int partitionsPerTopic) {
        List<Topic> added = new ArrayList<>();
        for (int left = partitions; left > 0; left -= partitionsPerTopic) {
            String name = String.format(Locale.ROOT, "load-%06d", added.size());
            added.add(made(name, new TopicId(name.hashCode(), added.size() + 1L), Math.min(left, partitionsPerTopic)));
        }
        topics.addAll(added);
    }

    /** Adds a topic that is about to be created. */
    public Topic add(String name, int partitions) {
        Topic topic = made(name, TopicId.NONE, partitions);
        topics.add(topic);
        return topic;
    }

    private Topic made(String name, TopicId id, int partitions) {
        int first = size;
        if (first + partitions > capacity) {
            throw new IllegalArgumentException("no room for " + name + " in a catalog of " + capacity);
        }
        Topic topic = new Topic(name, id, first, partitions);
        byName.put(name, topic);
        size = first + partitions;
        return topic;
    }

    public int capacity() {
        return capacity;
    }

    /** The current number of partitions. */
    public int size() {
        return size;
    }

    public List<Topic> topics() {
        return topics;
    }

    /** The topic of this name, or null. Called for each topic of each request, hence no Optional. */
    Topic topic(String name) {
        return byName.get(name);
    }

    /** The replicas of a partition, the preferred leader first. */
    public int[] replicas(int partition) {
        int leader = 1 + partition % LEADERS;
        int turn = partition / LEADERS;
        int followers = brokers - LEADERS;
        int follower = LEADERS + 1 + turn % followers;
        int third = 1 + turn / followers % brokers;
        while (third == leader || third == follower) {
            third = 1 + third % brokers;
        }
        int[] replicas = new int[REPLICATION_FACTOR];
        replicas[0] = leader;
        replicas[1] = follower;
        replicas[2] = third;
        return replicas;
    }

    /** Whether a broker has a replica of the partition. */
    public boolean hosts(int broker, int partition) {
        for (int replica : replicas(partition)) {
            if (replica == broker) {
                return true;
            }
        }
        return false;
    }

    /** Whether an ISR can lose its last member. The second replica must stay, since it leads when the first stops. */
    public boolean canSpareLastMember(int partition, Replicas isr) {
        return isr.size() > 1 && isr.get(isr.size() - 1) != replicas(partition)[1];
    }
}
