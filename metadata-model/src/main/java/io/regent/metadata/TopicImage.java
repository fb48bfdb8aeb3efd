package io.regent.metadata;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A topic and its partitions at one moment. Immutable.
 *
 * <p>Partitions are numbered from 0. A number that is missing in the topic's znode, as older tools could write it, has
 * {@link Assignment#NONE}.
 */
public final class TopicImage {

    private final String name;
    private final TopicId id;
    private final TopicId identity;
    private final Map<String, String> config;
    private final int version;
    private final Assignment[] assignments;
    private final PartitionState[] states;
    /** Computed at first use, possibly by several threads; 0 until then. */
    private int mostReplicas;

    private TopicImage(
            String name,
            TopicId id,
            TopicId identity,
            Map<String, String> config,
            int version,
            Assignment[] assignments,
            PartitionState[] states) {
        this.name = name;
        this.id = id;
        this.identity = identity;
        this.config = config;
        this.version = version;
        this.assignments = assignments;
        this.states = states;
    }

    /**
     * A topic with the content of its znodes.
     *
     * @param config the overrides of {@code /config/topics/NAME}
     * @param version the {@code dataVersion} of {@code /brokers/topics/NAME}
     * @param assignments by partition number; not copied, so the caller must not change it
     * @param states by partition number, {@link PartitionState#NONE} where there is no state znode; as many as
     *     assignments; not copied, so the caller must not change it
     */
    public static TopicImage of(
            String name,
            TopicId id,
            Map<String, String> config,
            int version,
            Assignment[] assignments,
            PartitionState[] states) {
        if (assignments.length != states.length) {
            throw new IllegalArgumentException(
                    name + " has " + assignments.length + " assignments and " + states.length + " states");
        }
        return new TopicImage(name, id, id, Map.copyOf(config), version, assignments, states);
    }

    /**
     * A topic whose znode exists but is unreadable. Its name is taken, and it can be deleted. It has no partitions, so
     * the controller decides nothing else about it.
     *
     * @param version the {@code dataVersion} of {@code /brokers/topics/NAME}
     */
    public static TopicImage unreadable(String name, int version) {
        return of(name, TopicId.NONE, Map.of(), version, new Assignment[0], new PartitionState[0]);
    }

    /** Whether this is {@link #unreadable} or equivalent to that: it has neither partitions nor an id. */
    public boolean isUnreadable() {
        return assignments.length == 0 && !id.isPresent();
    }

    public String name() {
        return name;
    }

    /** The topic's id, or {@link TopicId#NONE}. */
    public TopicId id() {
        return id;
    }

    /**
     * What distinguishes the topic from others of its name: its id, else its provisional id, else {@link TopicId#NONE}.
     */
    public TopicId identity() {
        return identity;
    }

    /**
     * The topic with an id that exists in this node's memory only, and is neither stored nor sent. It becomes the
     * topic's id when the cluster starts to use ids. A topic that has an id stays as it is.
     */
    public TopicImage withProvisionalId(TopicId provisional) {
        return id.isPresent() ? this : new TopicImage(name, id, provisional, config, version, assignments, states);
    }

    /** The overrides of the topic's configuration. */
    public Map<String, String> config() {
        return config;
    }

    /** The {@code dataVersion} of the topic's znode. */
    public int version() {
        return version;
    }

    /** One more than the highest partition number. */
    public int partitionCount() {
        return assignments.length;
    }

    /** Whether the topic has a partition of this number. */
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < assignments.length && assignments[partition].exists();
    }

    /** The partition's assignment; {@link Assignment#NONE} where the topic has no such partition. */
    public Assignment assignment(int partition) {
        return partition >= 0 && partition < assignments.length ? assignments[partition] : Assignment.NONE;
    }

    /** The partition's state; {@link PartitionState#NONE} where it has none yet. */
    public PartitionState state(int partition) {
        return partition >= 0 && partition < states.length ? states[partition] : PartitionState.NONE;
    }

    /** The brokers that have a replica, or must still stop one. */
    public Set<Integer> brokers() {
        Set<Integer> brokers = new TreeSet<>();
        Assignment last = Assignment.NONE;
        for (Assignment assignment : assignments) {
            if (!assignment.equals(last)) {
                add(assignment.replicas(), brokers);
                add(assignment.stopping(), brokers);
                last = assignment;
            }
        }
        return brokers;
    }

    private static void add(Replicas replicas, Set<Integer> brokers) {
        for (int i = 0; i < replicas.size(); i++) {
            brokers.add(replicas.get(i));
        }
    }

    /** The highest number of replicas of any partition. */
    public int mostReplicas() {
        int most = mostReplicas;
        if (most == 0) {
            for (Assignment assignment : assignments) {
                most = Math.max(most, assignment.replicas().size());
            }
            mostReplicas = most;
        }
        return most;
    }

    /** Whether any partition is being reassigned. */
    public boolean isReassigning() {
        for (Assignment assignment : assignments) {
            if (assignment.isReassigning()) {
                return true;
            }
        }
        return false;
    }

    TopicImage withStates(PartitionState[] newStates) {
        return new TopicImage(name, id, identity, config, version, assignments, newStates);
    }

    TopicImage withAssignments(int newVersion, Assignment[] newAssignments, PartitionState[] newStates) {
        return new TopicImage(name, id, identity, config, newVersion, newAssignments, newStates);
    }

    TopicImage withId(int newVersion, TopicId newId) {
        return new TopicImage(name, newId, newId, config, newVersion, assignments, states);
    }

    TopicImage withConfig(Map<String, String> newConfig) {
        return new TopicImage(name, id, identity, Map.copyOf(newConfig), version, assignments, states);
    }

    Assignment[] copyAssignments(int length) {
        Assignment[] copy = Arrays.copyOf(assignments, Math.max(length, assignments.length));
        Arrays.fill(copy, assignments.length, copy.length, Assignment.NONE);
        return copy;
    }

    PartitionState[] copyStates(int length) {
        PartitionState[] copy = Arrays.copyOf(states, Math.max(length, states.length));
        Arrays.fill(copy, states.length, copy.length, PartitionState.NONE);
        return copy;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof TopicImage that
                        && name.equals(that.name)
                        && id.equals(that.id)
                        && identity.equals(that.identity)
                        && version == that.version
                        && config.equals(that.config)
                        && Arrays.equals(assignments, that.assignments)
                        && Arrays.equals(states, that.states));
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + id.hashCode();
    }

    @Override
    public String toString() {
        return name + "(" + id + ", " + assignments.length + " partitions)";
    }
}
