package io.regent.controller.zk.store;

import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.store.ZnodeReader.Found;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.ZkHandle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Reads the brokers' registrations together with their tags. Session's thread only. */
record RegisteredBrokersReader(ZnodeReader reader, AdminZnodeReaders registrations) {

    /**
     * The tags are listed last. A Regent broker has a tag for as long as its session lasts, so one that is in neither
     * list is certainly gone.
     */
    CompletableFuture<StoreEvent.BrokersObserved> read(ZkHandle handle) {
        return registrations
                .registered(handle, BrokerZnode.PARENT)
                .thenCompose(found -> handle.children(RegistrationTagZnode.PARENT)
                        .thenCompose(names -> tags(handle, names)
                                .thenApply(tags -> new StoreEvent.BrokersObserved(
                                        withTags(found.nodes(), tags),
                                        deregistered(found.nodes(), names),
                                        found.listedControllers()))));
    }

    private CompletableFuture<List<Found<RegistrationTag>>> tags(ZkHandle handle, List<String> names) {
        List<String> paths = names.stream()
                .map(name -> RegistrationTagZnode.PARENT + "/" + name)
                .toList();
        return reader.readAll(handle, paths, znode -> RegistrationTagZnode.decode(znode.path(), znode.data()));
    }

    private static List<BrokerRegistration> withTags(
            List<BrokerRegistration> brokers, List<Found<RegistrationTag>> tags) {
        Map<Long, RegistrationTag> byEpoch = new HashMap<>();
        tags.forEach(tag -> byEpoch.put(tag.znode().czxid(), tag.content()));
        return brokers.stream()
                .map(broker -> Optional.ofNullable(byEpoch.get(broker.epoch()))
                        .map(broker::withTag)
                        .orElse(broker))
                .toList();
    }

    private static Set<Integer> deregistered(List<BrokerRegistration> brokers, List<String> tags) {
        Set<Integer> ids = new TreeSet<>();
        tags.forEach(name -> RegistrationTagZnode.brokerId(name).ifPresent(ids::add));
        brokers.forEach(broker -> ids.remove(broker.id()));
        return ids;
    }
}
