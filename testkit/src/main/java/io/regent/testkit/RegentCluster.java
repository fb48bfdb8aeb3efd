package io.regent.testkit;

import io.regent.testkit.internal.ClusterPlan;
import io.regent.testkit.internal.RunningCluster;
import io.regent.testkit.internal.TopicPlan;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * A cluster of Regent's brokers over a ZooKeeper, all in this JVM.
 *
 * <pre>{@code
 * try (RegentCluster cluster = RegentCluster.builder().brokers(3).start()) {
 *     // cluster.bootstrapServers()
 * }
 * }</pre>
 *
 * <p>The brokers have the ids from 1 on, and listen on 127.0.0.1. A broker that is started again has its old address
 * and its logs.
 *
 * <p>Thread-safe: faults may be injected by several threads. Every method that takes a broker id throws
 * {@link IllegalArgumentException} if the cluster has no such broker, and every method except {@link #close} throws
 * {@link IllegalStateException} once the cluster is closed.
 */
public final class RegentCluster implements AutoCloseable {
    private final AtomicReference<RunningCluster> running;
    private final boolean shared;

    /** Starts the cluster. A shared cluster ignores {@link #close}. */
    RegentCluster(ClusterPlan plan, boolean shared) {
        this.running = new AtomicReference<>(BrokerClasses.start(plan));
        this.shared = shared;
    }

    /** A cluster of three brokers with a ZooKeeper of its own, by default. */
    public static Builder builder() {
        return new Builder();
    }

    /** Describes the cluster to start. Not thread-safe. It can start several clusters, one after another. */
    public static final class Builder {
        /** User names are restricted so that they need no escapes in a JAAS entry or a znode's path. */
        private static final Pattern USER_NAME = Pattern.compile("\\w[\\w.-]*");

        private static final Set<String> SUPER_USERS = Set.of("admin", "broker");

        private static final int LAST_PORT = 65_535;

        private final Map<String, String> properties = new LinkedHashMap<>();
        private final Map<String, TopicPlan> topics = new HashMap<>();
        private int brokers = 3;
        private Optional<String> zookeeperConnect = Optional.empty();
        private OptionalInt firstPort = OptionalInt.empty();
        private OptionalInt zookeeperPort = OptionalInt.empty();

        private Optional<Set<String>> users = Optional.empty();

        private Builder() {}

        /**
         * The number of brokers; 3 by default.
         *
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder brokers(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("a cluster needs at least one broker, not " + count);
            }
            brokers = count;
            return this;
        }

        /**
         * Sets a property of every broker, as in server.properties.
         *
         * @throws IllegalArgumentException if the cluster sets this property itself, such as {@code broker.id}
         */
        public Builder property(String key, String value) {
            OwnProperties.requireOther(key);
            properties.put(key, Objects.requireNonNull(value, key));
            return this;
        }

        /**
         * Creates a topic at the start, with the brokers' defaults. A later call with the same name replaces an earlier
         * one.
         */
        public Builder topic(String name) {
            return topic(name, new TopicPlan(Optional.empty(), Optional.empty(), Map.of()));
        }

        /**
         * As {@link #topic(String)}, with this many partitions.
         *
         * @throws IllegalArgumentException if {@code partitions} is less than 1
         */
        public Builder topic(String name, int partitions) {
            return topic(name, new TopicPlan(Optional.of(partitions), Optional.empty(), Map.of()));
        }

        /**
         * As {@link #topic(String, int)}, with this replication factor.
         *
         * @throws IllegalArgumentException if a number is less than 1
         */
        public Builder topic(String name, int partitions, int replicationFactor) {
            return topic(name, partitions, replicationFactor, Map.of());
        }

        /**
         * As {@link #topic(String, int, int)}, with settings of the topic, such as {@code cleanup.policy}.
         *
         * @throws IllegalArgumentException if a number is less than 1
         */
        public Builder topic(String name, int partitions, int replicationFactor, Map<String, String> settings) {
            if (replicationFactor < 1 || replicationFactor > Short.MAX_VALUE) {
                throw new IllegalArgumentException("the replication factor of topic " + name
                        + " must be from 1 to the number of brokers, not " + replicationFactor);
            }
            return topic(
                    name, new TopicPlan(Optional.of(partitions), Optional.of((short) replicationFactor), settings));
        }

        private Builder topic(String name, TopicPlan topic) {
            if (topic.partitions().filter(count -> count < 1).isPresent()) {
                throw new IllegalArgumentException("topic " + name + " needs at least one partition, not "
                        + topic.partitions().orElseThrow());
            }
            topics.put(Objects.requireNonNull(name, "the topic's name"), topic);
            return this;
        }

        /**
         * Broker 1 listens on this port, broker 2 on the next, and so on. By default, the ports are random.
         *
         * @throws IllegalArgumentException if it is not from 1 to 65535
         */
        public Builder firstPort(int port) {
            firstPort = requirePort(port);
            return this;
        }

        /**
         * The cluster's own ZooKeeper listens on this port. By default, it is random.
         *
         * @throws IllegalArgumentException if it is not from 1 to 65535
         */
        public Builder zookeeperPort(int port) {
            zookeeperPort = requirePort(port);
            return this;
        }

        private static OptionalInt requirePort(int port) {
            if (port < 1 || port > LAST_PORT) {
                throw new IllegalArgumentException("a port must be from 1 to " + LAST_PORT + ", not " + port);
            }
            return OptionalInt.of(port);
        }

        /**
         * Uses this ZooKeeper and starts none. The cluster's znodes stay there after {@link RegentCluster#close}.
         *
         * @param connect as {@code zookeeper.connect}: {@code host:port,host:port/chroot}
         */
        public Builder zookeeper(String connect) {
            zookeeperConnect = Optional.of(connect);
            return this;
        }

        /**
         * Secures the brokers: TLS, logins by SCRAM-SHA-512, and ACLs. The super user {@code admin} always exists.
         * Clients connect with {@link RegentCluster#clientProperties}.
         *
         * @param names further users, who may do nothing until the admin creates ACLs for them
         * @throws IllegalArgumentException if a name is {@code admin} or {@code broker}, or has other characters than
         *     ASCII letters, digits and {@code _.-}
         */
        public Builder secure(String... names) {
            for (String name : names) {
                if (SUPER_USERS.contains(name)) {
                    throw new IllegalArgumentException("the cluster has the super user " + name + " already");
                }
                if (!USER_NAME.matcher(name).matches()) {
                    throw new IllegalArgumentException("a user's name must match " + USER_NAME + ", not: " + name);
                }
            }
            users = Optional.of(Set.copyOf(List.of(names)));
            return this;
        }

        /**
         * Starts the cluster. When this returns, every broker knows all others, so that a topic with a replica on each
         * can be created and written at once, and the topics of {@link #topic} have their leaders.
         *
         * @throws IllegalArgumentException if a property or a topic is wrong, with the broker's own message, or the
         *     ports contradict each other
         * @throws IllegalStateException if a broker cannot start, with the reason, such as a port that is taken.
         *     Nothing is left of the cluster in either case.
         */
        public RegentCluster start() {
            return new RegentCluster(plan(), false);
        }

        ClusterPlan plan() {
            if (zookeeperPort.isPresent() && zookeeperConnect.isPresent()) {
                throw new IllegalArgumentException(
                        "zookeeperPort(...) is for the cluster's own ZooKeeper, and with zookeeper(...) it has none");
            }
            firstPort.ifPresent(this::checkBrokerPorts);
            return new ClusterPlan(brokers, properties, zookeeperConnect, users, topics, firstPort, zookeeperPort);
        }

        private void checkBrokerPorts(int first) {
            long last = (long) first + brokers - 1;
            String range = "with firstPort(" + first + ") the brokers need the ports up to " + last;
            if (last > LAST_PORT) {
                throw new IllegalArgumentException(range + ", but the highest port is " + LAST_PORT);
            }
            if (zookeeperPort.stream().anyMatch(port -> port >= first && port <= last)) {
                throw new IllegalArgumentException(
                        range + ", so zookeeperPort(" + zookeeperPort.getAsInt() + ") is among them");
            }
        }
    }

    private RunningCluster running() {
        return Optional.ofNullable(running.get()).orElseThrow(() -> new IllegalStateException("the cluster is closed"));
    }

    /** The addresses of all brokers for clients, those that are down included: {@code host:port,host:port,...}. */
    public String bootstrapServers() {
        return running().bootstrapServers();
    }

    /**
     * What Kafka's Java clients need to connect, in a new map to which the caller may add: {@code bootstrap.servers},
     * and on a secured cluster the TLS settings and the login of {@code admin}.
     */
    public Map<String, Object> clientProperties() {
        return clientProperties(Optional.empty());
    }

    /**
     * As {@link #clientProperties()}, with the login of one of the users of {@link Builder#secure}.
     *
     * @throws IllegalArgumentException if there is no such user
     * @throws IllegalStateException if the cluster is not secured
     */
    public Map<String, Object> clientProperties(String user) {
        return clientProperties(Optional.of(user));
    }

    private Map<String, Object> clientProperties(Optional<String> user) {
        Map<String, Object> properties = new HashMap<>(running().clientSettings(user));
        properties.put("bootstrap.servers", bootstrapServers());
        return properties;
    }

    /** The cluster's ZooKeeper, as in {@code zookeeper.connect}. */
    public String zookeeperConnect() {
        return running().zookeeperConnect();
    }

    /**
     * The id of the active controller. Waits while there is none, as after {@link #killController}, for a minute at
     * most.
     *
     * @throws IllegalStateException if there is still none then, or no broker is running
     */
    public int controllerId() {
        return running().controllerId();
    }

    /**
     * Kills the active controller as {@link #kill} does.
     *
     * @return its id, for {@link #start}
     */
    public int killController() {
        int id = controllerId();
        kill(id);
        return id;
    }

    /**
     * Ends a broker as {@code kill -9} ends its process. Its connections break and its port refuses new ones. There is
     * no controlled shutdown, its ZooKeeper session stays until it expires, and its logs have to be recovered at the
     * next start. Returns when all its threads have ended, which takes a few tenths of a second; the others take over
     * meanwhile.
     *
     * @throws IllegalStateException if the broker is down
     */
    public void kill(int brokerId) {
        running().kill(brokerId);
    }

    /**
     * Shuts a broker down as SIGTERM does: its leaders move to other in-sync replicas first, and its logs are closed
     * cleanly. Returns when all others know that it has left. A partition without another in-sync replica has no leader
     * afterwards.
     *
     * @throws IllegalStateException if the broker is down, or hangs
     */
    public void stop(int brokerId) {
        running().stop(brokerId);
    }

    /**
     * Makes a broker hang, as SIGSTOP does to its process. New connections are accepted, but no request or response is
     * sent, and its ZooKeeper session expires after {@code zookeeper.session.timeout.ms}. Only what needs neither the
     * network nor a clock still runs inside.
     *
     * @throws IllegalStateException if the broker is down, or hangs
     */
    public void hang(int brokerId) {
        running().hang(brokerId);
    }

    /**
     * Brings a broker back. A killed or stopped broker starts, and a hung broker continues as after SIGCONT. Returns
     * when all other brokers see it as live. A killed broker that still shares an ISR first waits until its old
     * ZooKeeper session has ended.
     *
     * @throws IllegalStateException if the broker runs, or cannot start
     */
    public void start(int brokerId) {
        running().start(brokerId);
    }

    /**
     * Ends all brokers, and the ZooKeeper if the cluster started it. No thread, file, port or MBean of theirs is left.
     * A second call does nothing, and neither does a call on a cluster of {@link RegentExtension#shared}, which other
     * tests still need.
     */
    @Override
    public void close() {
        if (!shared) {
            end();
        }
    }

    /** Brings back every broker that is down or hangs. */
    void restore() {
        running().restore();
    }

    /** Closes even a shared cluster. */
    void end() {
        Optional.ofNullable(running.getAndSet(null)).ifPresent(RunningCluster::close);
    }
}
