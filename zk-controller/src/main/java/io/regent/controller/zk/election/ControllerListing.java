package io.regent.controller.zk.election;

import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerListingZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists a controller-only node under {@code /brokers/ids} while it holds {@code /controller} and a broker of Kafka 2.8
 * or older is registered: such a broker finds the controller for its controlled shutdown only there.
 *
 * <p>Every node removes a listing whose session does not hold {@code /controller}, since Kafka's controller would treat
 * it as a broker. Without old brokers and listings it makes no call. Session's thread only.
 */
public final class ControllerListing {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerListing.class);

    private final ZkSession session;

    /** The ids of the brokers that were older than Kafka 3.0 when this node last connected to them. */
    private final Set<Integer> oldBrokers = new HashSet<>();

    private Optional<BrokerRegistration> self = Optional.empty();
    private StoreEvent.BrokersObserved observed = new StoreEvent.BrokersObserved(List.of());

    /** Whether this node's listing exists, or is being created. */
    private boolean listed;

    private boolean working;
    private boolean checkAgain;
    private boolean closed;

    public ControllerListing(ZkSession session) {
        this.session = session;
    }

    public void listAs(BrokerRegistration node) {
        self = Optional.of(node);
    }

    public void versionFound(int brokerId, boolean isBeforeKafka3) {
        if (isBeforeKafka3 ? oldBrokers.add(brokerId) : oldBrokers.remove(brokerId)) {
            check();
        }
    }

    public void brokersObserved(StoreEvent.BrokersObserved brokers) {
        observed = brokers;
        check();
    }

    /** The operations that remove this node's listing, if it has one. */
    public List<Op> removal() {
        return self.filter(node -> listed).stream()
                .map(node -> Op.delete(BrokerZnode.path(node.id()), -1))
                .toList();
    }

    public void close() {
        closed = true;
    }

    /** What this node lists if it is the active controller. A broker with a tag is Regent's. */
    private Optional<BrokerRegistration> wanted() {
        boolean needed = observed.brokers().stream()
                .anyMatch(broker ->
                        oldBrokers.contains(broker.id()) && broker.tag().isEmpty());
        return self.filter(node -> needed).map(node -> node.shownAmong(observed.brokers()));
    }

    /** Reads the listings and corrects them. One check runs at a time. */
    public void check() {
        if (working) {
            checkAgain = true;
            return;
        }
        Set<Integer> ids = new TreeSet<>(observed.listedControllers());
        self.filter(node -> listed || wanted().isPresent()).ifPresent(node -> ids.add(node.id()));
        if (ids.isEmpty() || closed || session.handle().isEmpty()) {
            return;
        }
        working = true;
        checkAgain = false;
        ZkHandle handle = session.handle().get();
        // The epoch is read first and checked by the write, so that nothing is written on the strength of an ended
        // term.
        List<String> paths = new ArrayList<>(List.of(ControllerEpochZnode.PATH, ControllerZnode.PATH));
        ids.forEach(id -> paths.add(BrokerZnode.path(id)));
        Calls.then(handle.readAll(paths).thenCompose(read -> correct(handle, read)), done -> finished(), this::failed);
    }

    private CompletableFuture<Void> correct(ZkHandle handle, List<Optional<Znode>> read) {
        Optional<Long> controllerSession = read.get(1).map(Znode::owner);
        boolean active = controllerSession.equals(Optional.of(handle.sessionId()));
        List<Op> ops = new ArrayList<>();
        Optional<BrokerRegistration> missing = wanted().filter(node -> active);
        listed = false;
        for (Znode found : read.stream().skip(2).flatMap(Optional::stream).toList()) {
            if (!ControllerListingZnode.matches(found.data())) {
                // A broker has the id, and its registration must stay.
                missing = missing.filter(node -> !found.path().equals(BrokerZnode.path(node.id())));
            } else if (!controllerSession.equals(Optional.of(found.owner()))) {
                ops.add(Op.delete(found.path(), found.version()));
            } else if (active) {
                Optional<byte[]> data = missing.map(ControllerListingZnode::encode);
                if (data.isEmpty()) {
                    ops.add(Op.delete(found.path(), found.version()));
                } else if (!Arrays.equals(data.get(), found.data())) {
                    ops.add(Op.setData(found.path(), data.get(), found.version()));
                }
                listed = data.isPresent();
                missing = Optional.empty();
            }
        }
        missing.ifPresent(node -> {
            String path = BrokerZnode.path(node.id());
            LOG.info("Listing this controller in {}, where brokers of Kafka 2.8 and older look for it", path);
            ops.add(Op.check(ControllerZnode.PATH, -1));
            ops.add(ZnodeAcls.create(path, ControllerListingZnode.encode(node), CreateMode.EPHEMERAL));
            listed = true;
        });
        if (ops.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        read.getFirst().ifPresent(epoch -> ops.addFirst(Op.check(epoch.path(), epoch.version())));
        return handle.multi(ops).thenApply(results -> null);
    }

    private void finished() {
        working = false;
        if (checkAgain) {
            check();
        }
    }

    /** Usually another node was faster, or the connection is lost. */
    private void failed(ZkFailure failure) {
        LOG.debug(
                "Cannot correct the controller's listing under {}; retrying: {}",
                BrokerZnode.PARENT,
                failure.getMessage());
        Retry.schedule(session, this::check);
        finished();
    }
}
