package io.regent.controller.sim;

import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A simulated controller's connections to brokers. */
final class SimTransport implements BrokerTransport {

    private final SimWorld world;
    private final SimNetwork network;
    private final SimNode from;
    private final SimProcess process;

    SimTransport(SimWorld world, SimNode from) {
        this.world = world;
        this.network = world.network();
        this.from = from;
        this.process = from.process();
    }

    @Override
    public EventLoop nextLoop() {
        SimThread thread = new SimThread(process, world::failed);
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
    public CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        CompletableFuture<BrokerSurvey> result = new CompletableFuture<>();
        process.after(world.clock().delayMs(), () -> {
            SimNode to = world.nodes().get(broker.id());
            if (to == null) {
                result.complete(BrokerSurvey.failed(broker, BrokerSurvey.Cause.NO_LISTENER, "simulated"));
            } else if (network.reaches(from, to.id()) && to.responds()) {
                result.complete(new BrokerSurvey(
                        broker,
                        Optional.empty(),
                        Map.of(),
                        to.servesOtherNodes() ? BrokerSurvey.Permission.ALLOWED : BrokerSurvey.Permission.DENIED,
                        to.denies(Mistake.NO_DESCRIBE_CONFIGS)
                                ? Map.of()
                                : Map.of(BrokerSurvey.PROTOCOL_VERSION, protocol())));
            } else {
                result.complete(BrokerSurvey.failed(broker, BrokerSurvey.Cause.UNREACHABLE, "simulated"));
            }
        });
        return result;
    }

    private String protocol() {
        return switch (world.kafkaRules()) {
            case KAFKA_2_4 -> "2.4";
            case KAFKA_3_0 -> "3.0";
            case KAFKA_3_9, REGENT -> "3.9";
        };
    }

    @Override
    public void executeOnEveryLoop(Runnable task) {
        throw new UnsupportedOperationException("simulated threads cannot block");
    }

    @Override
    public void close() {}
}
