package io.regent.it.cost;

import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentJvm;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The processes of a measured system: one broker, and a ZooKeeper of its own unless it runs in KRaft mode. */
final class RunningSystem implements AutoCloseable {
    private static final NodeName NODE = NodeName.broker(Broker.ID);

    private static final Map<String, String> SETTINGS = Map.of(
            // Otherwise the files of a workload's topics would be deleted at the cost of a later workload.
            "log.segment.delete.delay.ms", "100",
            "log.initial.task.delay.ms", "100",
            "transaction.state.log.num.partitions", "5",
            "group.initial.rebalance.delay.ms", "0",
            "log.cleaner.dedupe.buffer.size", "134217728",
            "delegation.token.secret.key", "secret-of-the-tokens",
            "super.users", "User:ANONYMOUS");

    private final Product product;
    private final Options options;
    private final ItCluster nodes;
    private Broker broker;

    RunningSystem(Product product, Options options) throws IOException {
        this.product = product;
        this.options = options;
        this.nodes = ItCluster.prepare(1, SETTINGS, new RegentLauncher());
    }

    /** Starts the processes, and does not wait for the broker. */
    void start(Certificates certificates) throws Exception {
        Listeners listeners = new Listeners(nodes.portOf(Broker.ID), certificates);
        broker = new Broker(options, listeners);
        Map<String, String> settings = new HashMap<>(listeners.settings());
        if (options.secured()) {
            settings.put(
                    "authorizer.class.name",
                    product == Product.KRAFT
                            ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                            : "kafka.security.authorizer.AclAuthorizer");
        }
        nodes.local().files().amend(NODE, settings);
        Path properties = nodes.local().files().properties(NODE);
        if (product == Product.KRAFT) {
            formatForKRaft(properties, settings.get("listeners"));
        } else {
            nodes.startZooKeeper();
        }
        nodes.local().start(NODE, product.brokerCommand(properties, options));
    }

    private void formatForKRaft(Path properties, String listeners) throws Exception {
        String controller = "127.0.0.1:" + TestPorts.next();
        nodes.configure(
                Broker.ID,
                "process.roles=broker,controller",
                "node.id=" + Broker.ID,
                "controller.quorum.voters=" + Broker.ID + "@" + controller,
                "controller.listener.names=CONTROLLER",
                "listeners=" + listeners + ",CONTROLLER://" + controller,
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,"
                        + "SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
        String clusterId = Uuid.randomUuid().toString();
        PeerProcess.java(
                        Product.KRAFT_PEER,
                        "kafka.tools.StorageTool",
                        "format",
                        "--cluster-id=" + clusterId,
                        "--config=" + properties)
                .succeeded();
    }

    /** Waits until the broker knows its controller. In a secured run it then gets its ACLs. */
    void awaitServing() throws Exception {
        Broker.await(product.label() + " serves", () -> {
            try (Connection connection = broker.listeners().connect(SecurityProtocol.PLAINTEXT)) {
                var cluster = connection.call(new DescribeClusterRequestData(), DescribeClusterResponseData.class);
                return cluster.controllerId() == Broker.ID;
            } catch (IOException notYet) {
                return nodes.isDead(Broker.ID);
            }
        });
        nodes.local().requireAlive(NODE);
        if (options.secured()) {
            SecurityWorkloads.createAcls(broker);
        }
    }

    Product product() {
        return product;
    }

    Broker broker() {
        return broker;
    }

    long pid() {
        return nodes.local().pidOf(NODE);
    }

    /** Starts a flight recording of the broker, which is written to the file when the result is closed. */
    AutoCloseable record(Path file) throws Exception {
        jcmd("JFR.start", "name=cost", "settings=profile", "method-profiling=max", "filename=" + file.toAbsolutePath());
        return () -> jcmd("JFR.stop", "name=cost");
    }

    private void jcmd(String... command) throws Exception {
        String jcmd = Path.of(RegentJvm.currentJava()).resolveSibling("jcmd").toString();
        PeerProcess.run(List.of(jcmd, Long.toString(pid()), String.join(" ", command)), "")
                .succeeded();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
