package io.regent.lab.node;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.Map;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Reads numeric attributes of the JMX beans of a node's process, and calls their operations.
 *
 * <p>One thread. The node needs no JVM flag for it: the attach API starts its local JMX agent.
 */
public final class NodeBeans implements AutoCloseable {
    /**
     * A connection ends with its node. The periodic check would print a warning about each node that a drill has
     * killed.
     */
    private static final Map<String, Long> NO_CONNECTION_CHECKS =
            Map.of("jmx.remote.x.client.connection.check.period", 0L);

    private final JMXConnector connector;

    private NodeBeans(JMXConnector connector) {
        this.connector = connector;
    }

    @SuppressWarnings("BanJNDI") // The address comes from the JVM of a node that this command has started.
    public static NodeBeans of(long pid) {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                return new NodeBeans(JMXConnectorFactory.connect(
                        new JMXServiceURL(machine.startLocalManagementAgent()), NO_CONNECTION_CHECKS));
            } finally {
                machine.detach();
            }
        } catch (IOException | AttachNotSupportedException e) {
            throw new CommandFailure("cannot read the JMX beans of process " + pid + ": " + e.getMessage(), e);
        }
    }

    public static ObjectName name(String name) {
        try {
            return new ObjectName(name);
        } catch (MalformedObjectNameException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    /** The beans whose names match. */
    public Set<ObjectName> matching(ObjectName pattern) {
        return read(beans -> beans.queryNames(pattern, null));
    }

    /** @throws CommandFailure when there is no such bean or attribute */
    public Number number(ObjectName bean, String attribute) {
        return read(beans -> (Number) beans.getAttribute(bean, attribute));
    }

    /** Calls an operation without parameters. */
    public void call(ObjectName bean, String operation) {
        var _ = read(beans -> beans.invoke(bean, operation, new Object[0], new String[0]));
    }

    /** The bytes of heap that are in use after a full collection. */
    public long liveHeapBytes() {
        return read(beans -> {
            var memory = ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class);
            memory.gc();
            return memory.getHeapMemoryUsage().getUsed();
        });
    }

    private interface Reading<T> {
        T from(MBeanServerConnection beans) throws IOException, JMException;
    }

    private <T> T read(Reading<T> reading) {
        try {
            return reading.from(connector.getMBeanServerConnection());
        } catch (IOException | JMException e) {
            throw new CommandFailure("cannot read the JMX beans of a node: " + e, e);
        }
    }

    @Override
    public void close() {
        try {
            connector.close();
        } catch (IOException e) {
            throw new CommandFailure("cannot close the JMX connection: " + e.getMessage(), e);
        }
    }
}
