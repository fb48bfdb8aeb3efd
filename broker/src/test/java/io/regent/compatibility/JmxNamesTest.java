package io.regent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.TestClient;
import io.regent.local.LocalSecurity;
import io.regent.testing.Tables;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanFeatureInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every MBean that a broker and controller of a released commit registered is there under its name, with its
 * attributes.
 */
@Tag("thorough")
class JmxNamesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void everyBeanHasItsNameAndItsAttributes(@TempDir Path dir) throws Exception {
        Tables.Table table = Tables.of(getClass(), "jmx-names.txt").splitting(JmxNamesTest::attributesOf);
        Set<String> listedKinds =
                table.lines().stream().map(JmxNamesTest::kindOf).collect(Collectors.toSet());
        Set<String> leftByOtherTests = beans();
        table.tolerating(bean -> leftByOtherTests.contains(bean) || listedKinds.contains(kindOf(bean)));
        int tlsPort = TestPorts.next();
        try (EmbeddedBroker broker = new EmbeddedBroker(dir.resolve("logs"), security(dir, tlsPort))) {
            use(broker);
            // Beside a second listener, the broker's rate of connections leaves out the inter-broker listener.
            new Socket(InetAddress.getLoopbackAddress(), tlsPort).close();
            Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> table.check(beans()));
            ObjectName rates = new ObjectName("kafka.network:name=RequestsPerSec,*");
            assertThat(ManagementFactory.getPlatformMBeanServer().queryNames(rates, null))
                    .as("names in the order that rules of exporters expect")
                    .allSatisfy(name -> assertThat(name.toString()).matches(".*,request=\\w+,version=\\d+"));
        }
    }

    /** Each attribute with the name of its bean, since a bean may gain attributes. */
    private static Stream<String> attributesOf(String bean) {
        int start = bean.lastIndexOf(' ') + 1;
        return Stream.of(bean.substring(start).split(",")).map(attribute -> bean.substring(0, start) + attribute);
    }

    /** Removes the values that depend on the run, such as which requests were sent and which errors they got. */
    private static String kindOf(String bean) {
        return bean.replaceAll("\\b(request|version|error|topic|partition|networkProcessor|listener)=[^, ]*", "$1");
    }

    /** Some beans come with the first request of their kind. */
    static void use(EmbeddedBroker broker) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", broker.address());
        Map<String, Object> member =
                Map.of("bootstrap.servers", broker.address(), "group.id", "readers", "auto.offset.reset", "earliest");
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("orders", "key", "value")).get(30, TimeUnit.SECONDS);
            consumer.subscribe(List.of("orders"));
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        try (TestClient old = new TestClient(Utils.getPort(broker.address()))) {
            old.call(new DescribeLogDirsRequest(new DescribeLogDirsRequestData(), (short) 0), 1);
        }
    }

    /** Of brokers and controllers alone: a name, then the attributes. */
    static Set<String> beans() throws JMException {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        Set<String> beans = new TreeSet<>();
        for (ObjectName name : server.queryNames(null, null)) {
            if (name.getDomain().matches("kafka\\.(?!producer|consumer|admin\\.client).*|.*regent.*")) {
                String attributes = Arrays.stream(server.getMBeanInfo(name).getAttributes())
                        .map(MBeanFeatureInfo::getName)
                        .sorted()
                        .collect(Collectors.joining(","));
                String bean = name.getCanonicalName()
                        .replaceAll("logDirectory=\"[^\"]*\"", "logDirectory=DIR")
                        .replaceAll("(clientSoftware\\w+|RegentVersion,.*version)=[^,]*", "$1=ANY")
                        .replaceAll("serial=\\w+", "serial=SERIAL");
                beans.add(bean + " " + attributes);
            }
        }
        return beans;
    }

    /** A TLS listener and an authorizer have beans of their own. */
    static Map<String, String> security(Path dir, int tlsPort) throws IOException {
        Map<String, String> settings =
                new HashMap<>(LocalSecurity.create(dir.resolve("security"), List.of(), List.of("127.0.0.1"))
                        .brokerSettings());
        settings.keySet().removeIf(key -> !key.startsWith("ssl.") && !key.equals("authorizer.class.name"));
        settings.put("super.users", "User:ANONYMOUS");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:" + tlsPort);
        return settings;
    }
}
