package io.regent.it.conformance;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The MBeans of a broker's process, as far as two brokers with the same history must agree on them. One thread. */
public final class Beans implements AutoCloseable {
    /** Tags that depend on the machine, on which thread got a connection, or on what nodes call their software. */
    private static final Pattern ARBITRARY_TAG =
            Pattern.compile("(logDirectory|brokerPort|networkProcessor|processor|clientSoftware\\w+)=[^,]*");

    /** What the traffic decides alone, whatever the timing. */
    private static final Pattern EXACT = Pattern.compile(String.join(
            "|",
            "type=(Log|Partition),.*topic=[^_]",
            "type=BrokerTopicMetrics,name=(?!TotalFetch).*topic=[^_]",
            "name=(Invalid|NoKey|BytesRejected|SessionState|BrokerState|NumGroups|NumOffsets|uncleanable)",
            "type=(KafkaController|ReplicaManager|LogManager),name=\\w+(Count|Partitions)",
            "name=(ConsumerLag|MaxLag|FailedPartitionsCount|DeadThreadCount)",
            "name=RequestsPerSec,request=(Produce|DeleteRecords),"));

    /** Which errors and versions occur depends on timing, and on what brokers send each other. */
    private static final Pattern BY_CHANCE = Pattern.compile(
            "name=ErrorsPerSec,(?!request=(Produce|DeleteRecords),)|name=RequestsPerSec,request=(?!Produce|DeleteRecords|Fetch)");

    private final JMXConnector connector;

    @SuppressWarnings("BanJNDI") // The address comes from the JVM of a broker that the test has started.
    public Beans(long pid) throws Exception {
        VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
        connector = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
        machine.detach();
    }

    /**
     * By the name of bean and attribute: the value where it is exact, else "0" or "counts" for a counter, else "shown".
     */
    public Map<String, String> read() throws IOException, JMException {
        MBeanServerConnection server = connector.getMBeanServerConnection();
        Map<String, String> all = new TreeMap<>();
        for (ObjectName bean : server.queryNames(new ObjectName("kafka*:*"), null)) {
            String name = ARBITRARY_TAG.matcher(bean.toString()).replaceAll("$1=N");
            if (BY_CHANCE.matcher(name).find()) {
                continue;
            }
            for (Attribute attribute :
                    server.getAttributes(bean, attributesOf(bean, server)).asList()) {
                all.merge(
                        name + " " + attribute.getName(),
                        shown(name, attribute),
                        (one, other) -> one.equals("0") ? other : one);
            }
        }
        return all;
    }

    /** A bean with a name is a gauge, or has a count from which its other attributes follow. */
    private static String[] attributesOf(ObjectName bean, MBeanServerConnection server)
            throws IOException, JMException {
        return bean.getKeyProperty("name") != null
                ? new String[] {"Count", "Value"}
                : Stream.of(server.getMBeanInfo(bean).getAttributes())
                        .map(MBeanAttributeInfo::getName)
                        .toArray(String[]::new);
    }

    private static String shown(String bean, Attribute attribute) {
        if (EXACT.matcher(bean).find()) {
            return attribute.getValue().toString();
        }
        if (attribute.getName().matches("Count|.*-total|(offset|group)-.*-count")
                && attribute.getValue() instanceof Number count) {
            return count.doubleValue() == 0 ? "0" : "counts";
        }
        return "shown";
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
