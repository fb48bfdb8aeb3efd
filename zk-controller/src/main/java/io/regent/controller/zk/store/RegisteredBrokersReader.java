package io.regent.controller.zk.store;

import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.store.ZnodeReader.Found;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationMark;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegistrationMarkZnode;
import io.regent.zk.client.ZkHandle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Reads the brokers' registrations together with their marks. Session's thread only. */
record RegisteredBrokersReader(ZnodeReader reader, AdminZnodeReaders registrations) {

    /**
     * The marks are listed last. A Regent broker has a mark for as long as its session lasts, so one that is in neither
     * list is certainly gone.
     */
    CompletableFuture<StoreEvent.BrokersObserved> read(ZkHandle handle) {
        return registrations
                .registered(handle, BrokerZnode.PARENT)
                .thenCompose(found -> handle.children(RegistrationMarkZnode.PARENT)
                        .thenCompose(names -> marks(handle, names)
                                .thenApply(marks -> new StoreEvent.BrokersObserved(
                                        withMarks(found.nodes(), marks),
                                        deregistered(found.nodes(), names),
                                        found.listedControllers()))));
    }

    private CompletableFuture<List<Found<Optional<RegistrationMark>>>> marks(ZkHandle handle, List<String> names) {
        List<String> paths = names.stream()
                .map(name -> RegistrationMarkZnode.PARENT + "/" + name)
                .toList();
        return reader.readAll(handle, paths, znode -> RegistrationMarkZnode.decode(znode.path(), znode.data()));
    }

    private static List<BrokerRegistration> withMarks(
            List<BrokerRegistration> brokers, List<Found<Optional<RegistrationMark>>> marks) {
        Map<Long, Optional<RegistrationMark>> byEpoch = new HashMap<>();
        marks.forEach(mark -> byEpoch.put(mark.znode().czxid(), mark.content()));
        return brokers.stream()
                .map(broker -> byEpoch.getOrDefault(broker.epoch(), Optional.empty())
                        .map(broker::withMark)
                        .orElse(broker))
                .toList();
    }

    private static Set<Integer> deregistered(List<BrokerRegistration> brokers, List<String> marks) {
        Set<Integer> ids = new TreeSet<>();
        marks.forEach(name -> RegistrationMarkZnode.brokerId(name).ifPresent(ids::add));
        brokers.forEach(broker -> ids.remove(broker.id()));
        return ids;
    }
}
