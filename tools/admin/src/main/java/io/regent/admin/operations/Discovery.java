package io.regent.admin.operations;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.admin.connect.Destination;
import io.regent.metadata.BrokerRegistration;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/**
 * Finds a cluster's brokers from its ZooKeeper, and its ZooKeeper from a broker. Both ways compare the cluster's id,
 * because an address such as localhost:2181 means something else on the command's host. Stateless.
 */
public final class Discovery {
    static final String KEY = "zookeeper.connect";

    /** Every broker from Kafka 2.0 on has this version. */
    private static final short DESCRIBE_CONFIGS_VERSION = 2;

    private Discovery() {}

    /** @throws CommandFailure if no registered broker has a listener for these settings */
    public static Destination brokersOf(OperatedCluster cluster, ClientSettings settings, String options) {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        cluster.await(new ClusterZnodes(cluster.session()).brokers()).forEach(each -> brokers.put(each.id(), each));
        if (brokers.isEmpty()) {
            throw new CommandFailure("this command needs a running broker, and none is registered in ZooKeeper");
        }
        List<String> addresses = new BrokerQueries(settings, brokers).addresses();
        if (addresses.isEmpty()) {
            throw new CommandFailure("no broker has a listener for " + settings.protocol()
                    + "; give the clients' settings with --command-config");
        }
        return new Destination(addresses, settings, Set.of(), options, idOf(cluster));
    }

    /**
     * The caller closes the result, which queries brokers on the same listener as the client.
     *
     * @throws CommandFailure if no broker responds, it does not name its ZooKeeper, or that cannot be used from this
     *     host
     */
    public static OperatedCluster zooKeeperOf(Supplier<ClusterClient> connection) {
        try (ClusterClient client = connection.get()) {
            return openZooKeeperOf(client);
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    "this command needs ZooKeeper, and cannot reach it through a broker (" + e.getMessage()
                            + "); give --zookeeper instead of the brokers' address",
                    e);
        }
    }

    /** As {@link #zooKeeperOf}, for a command that can do without ZooKeeper. A failure gives only its reason. */
    public static OperatedCluster openZooKeeperOf(ClusterClient client) {
        Optional<String> id = Optional.ofNullable(client.metadata(List.of()).clusterId());
        ClientSettings settings = client.destination()
                .settings()
                .withBootstrap(Lists.transform(client.contact().brokers(), Contact::addressOf));
        return open(connectString(client), settings, id);
    }

    /** Whether the broker that has responded protects its znodes, and the client {@link #canReachZooKeeper}. */
    public static boolean hasReachableAcls(ClusterClient client) {
        return isOn(client, ZkSecurity.SET_ACL) && canReachZooKeeper(client);
    }

    /**
     * Returns the {@code zookeeper.connect} of the broker that has responded, if the client {@link #canReachZooKeeper}.
     */
    public static Optional<String> reachableConnect(ClusterClient client) {
        return setting(client, respondent(client), KEY).filter(connect -> canReachZooKeeper(client));
    }

    /** Whether the client has TLS for ZooKeeper if the broker uses it. Otherwise it would only fill ZooKeeper's log. */
    private static boolean canReachZooKeeper(ClusterClient client) {
        return client.destination().settings().zooKeeper().hasTls() || !isOn(client, ZkSecurity.TLS_ENABLE);
    }

    /**
     * Whether the client {@link #canReachZooKeeper}, and has an identity if the broker shows one. ZooKeeper may require
     * a login then, and would log an error for a client without one.
     */
    public static boolean hasBrokersAccess(ClusterClient client) {
        return canReachZooKeeper(client)
                && (client.destination().settings().zooKeeper().hasIdentity() || !showsIdentity(client));
    }

    private static boolean showsIdentity(ClusterClient client) {
        // The value of a password is hidden, but its source shows that it is set.
        return isOn(client, ZkSecurity.SET_ACL)
                || entries(client, respondent(client), ZkSecurity.JAAS_CONFIG)
                        .anyMatch(entry ->
                                entry.configSource() == DescribeConfigsResponse.ConfigSource.STATIC_BROKER_CONFIG.id());
    }

    private static boolean isOn(ClusterClient client, String key) {
        return setting(client, respondent(client), key)
                .filter(Boolean::parseBoolean)
                .isPresent();
    }

    private static String connectString(ClusterClient client) {
        Node broker = respondent(client);
        return setting(client, broker, KEY)
                .orElseThrow(() ->
                        new CommandFailure("broker " + broker.id() + " shows no " + KEY + ", as in a KRaft cluster"));
    }

    /** Another broker than the one that has responded may hang. */
    private static Node respondent(ClusterClient client) {
        List<Node> brokers = client.contact().brokers();
        return brokers.stream()
                .filter(each -> Contact.addressOf(each).equals(client.address()))
                .findFirst()
                .orElse(brokers.getFirst());
    }

    private static Optional<String> setting(ClusterClient client, Node broker, String key) {
        return entries(client, broker, key)
                .filter(each -> each.value() != null)
                .map(each -> each.value().strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static Stream<DescribeConfigsResourceResult> entries(ClusterClient client, Node broker, String key) {
        // Starting an admin client for this one request would delay the command.
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(broker.idString())
                        .setConfigurationKeys(List.of(key))));
        var response = (DescribeConfigsResponse)
                client.send(Contact.addressOf(broker), new DescribeConfigsRequest(request, DESCRIBE_CONFIGS_VERSION));
        var result = response.data().results().getFirst();
        if (result.errorCode() != Errors.NONE.code()) {
            throw client.failure(
                    "read the settings of broker " + broker.id(),
                    Errors.forCode(result.errorCode()).exception(result.errorMessage()));
        }
        return result.configs().stream().filter(each -> each.name().equals(key));
    }

    private static OperatedCluster open(String connect, ClientSettings settings, Optional<String> id) {
        OperatedCluster cluster = OperatedCluster.open(connect, settings);
        try {
            if (!idOf(cluster).equals(id)) {
                throw new CommandFailure("from this host, " + KEY + "=" + connect + " leads to another cluster");
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static Optional<String> idOf(OperatedCluster cluster) {
        return cluster.await(new ClusterZnodes(cluster.session()).clusterId());
    }
}
