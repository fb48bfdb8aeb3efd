package io.regent.lab.bench.broker;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.znode.BrokerZnode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.protocol.Errors;

/**
 * A simulated broker: it registers in ZooKeeper and responds to the controller's requests, but stores no records. It
 * keeps the partition states that the controller sends.
 *
 * <p>One thread starts and closes it; requests are handled on any thread.
 */
public final class BenchBroker implements AutoCloseable {
    private static final int REGISTRATION_VERSION = 5;
    private static final int NO_JMX = -1;
    private static final String LISTENER = "PLAINTEXT";

    private final int id;
    private final int port;
    private final ReceivedStates received;
    private final ControlRequestResponder responder;
    private final String zooKeeperConnect;
    private final Consumer<String> errors;
    private volatile long epoch;
    private FakeServer server;
    private CuratorFramework session;

    public BenchBroker(int id, int port, Catalog catalog, String zooKeeperConnect, Consumer<String> errors) {
        this.id = id;
        this.port = port;
        this.received = new ReceivedStates(catalog.capacity());
        this.responder = new ControlRequestResponder(catalog);
        this.zooKeeperConnect = zooKeeperConnect;
        this.errors = message -> errors.accept("broker " + id + ": " + message);
    }

    public int id() {
        return id;
    }

    public ReceivedStates received() {
        return received;
    }

    /** The broker epoch of the current registration. */
    public long epoch() {
        return epoch;
    }

    public boolean isRunning() {
        return session != null;
    }

    /** Listens and registers. */
    public void start() {
        // Accept all requests until the new broker epoch is known: the controller may read it from ZooKeeper first.
        epoch = 0;
        server = FakeServer.open("broker-" + id, port, this::respond, errors);
        session = Sessions.open(zooKeeperConnect);
        BrokerRegistration registration = new BrokerRegistration(
                id,
                epoch,
                List.of(new Endpoint(LISTENER, LISTENER, "127.0.0.1", port)),
                Optional.empty(),
                NO_JMX,
                Map.of(),
                System.currentTimeMillis(),
                REGISTRATION_VERSION);
        epoch = Sessions.createEphemeral(session, BrokerZnode.path(id), BrokerZnode.encode(registration));
    }

    /** Deletes the registration first, then closes the connections. */
    @Override
    public void close() {
        if (session != null) {
            session.close();
            session = null;
            server.close();
        }
    }

    /** Responds to a request; see {@link FakeServer.Receiver}. */
    ByteBuffer respond(byte[] frame, long atNanos) {
        return responder.respond(frame, head -> check(head, atNanos));
    }

    private StateRequestParser.HeaderResult check(StateRequestParser.Header head, long atNanos) {
        if (head.brokerEpoch() < epoch) {
            return StateRequestParser.HeaderResult.refused(Errors.STALE_BROKER_EPOCH);
        }
        if (!received.begin(head.request(), head.controllerEpoch(), atNanos)) {
            return StateRequestParser.HeaderResult.refused(Errors.STALE_CONTROLLER_EPOCH);
        }
        return new StateRequestParser.HeaderResult(
                Errors.NONE, received.receiver(head.request(), head.controllerEpoch(), atNanos));
    }
}
