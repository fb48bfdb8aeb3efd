package io.regent.controller.sim;

import io.regent.controller.transport.BrokerConnection;
import io.regent.controller.transport.BrokerTransport;
import io.regent.metadata.Endpoint;
import java.util.function.Consumer;

/** A simulated controller's connections to brokers. */
final class SimTransport implements BrokerTransport {

    private final SimNetwork network;
    private final SimNode from;
    private final SimProcess process;
    private final Consumer<RuntimeException> onFailure;

    SimTransport(SimNetwork network, SimNode from, SimProcess process, Consumer<RuntimeException> onFailure) {
        this.network = network;
        this.from = from;
        this.process = process;
        this.onFailure = onFailure;
    }

    @Override
    public EventLoop nextLoop() {
        SimThread thread = new SimThread(process, onFailure);
        return new EventLoop() {
            @Override
            public void execute(Runnable task) {
                thread.execute(task);
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
                thread.schedule(delayMs, task);
            }

            @Override
            public BrokerConnection connect(int brokerId, Endpoint endpoint, BrokerConnection.Listener listener) {
                SimNode to = network.at(endpoint.port());
                SimLink link = new SimLink(network, from, to, thread, listener);
                process.onDeath(() -> link.breakOff(true));
                return link;
            }
        };
    }

    @Override
    public void executeOnEveryLoop(Runnable task) {
        throw new UnsupportedOperationException("simulated threads cannot block");
    }

    @Override
    public void close() {}
}
