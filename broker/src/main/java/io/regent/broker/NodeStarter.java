package io.regent.broker;

import io.regent.broker.lifecycle.RunningNode;
import io.regent.broker.lifecycle.ShutdownStack;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * Starts the parts of a node for {@link BrokerServer}. Programs that embed a broker do not use it.
 *
 * <p>The parts use this package's {@link BrokerConfig}, so this package does not refer to them. It finds
 * {@code BrokerAssembly} as a service.
 */
public interface NodeStarter {
    /**
     * Returns when the node is registered and handles requests.
     *
     * @param parts gets each part as soon as it must be closed, also if the start fails later
     * @param fail is called with the reason, on any thread, when the node cannot continue
     */
    RunningNode start(BrokerConfig config, ShutdownStack parts, Consumer<String> fail);

    /** @throws StartupException if the broker's jar was repackaged without its services */
    static NodeStarter find() {
        return ServiceLoader.load(NodeStarter.class, NodeStarter.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new StartupException("META-INF/services/" + NodeStarter.class.getName()
                        + " of the broker's jar is not on the class path"));
    }
}
