package io.regent.controller.zk.store;

import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.ReadZnode;
import io.regent.controller.zk.store.ZnodeReader.Found;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ControllerListingZnode;
import io.regent.metadata.znode.IsrChangeZnode;
import io.regent.metadata.znode.LogDirEventZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.PreferredElectionZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Reads znodes in which tools and brokers leave requests and notifications for the controller. Session's thread only.
 */
record AdminZnodeReaders(ZnodeReader reader, int brokerId) {

    /** {@code /admin/preferred_replica_election}; empty if there is no valid request. */
    CompletableFuture<Optional<Event>> preferredElections(ZkHandle handle) {
        return reader.read(handle, PreferredElectionZnode.PATH, znode -> PreferredElectionZnode.decode(znode.data()))
                .thenApply(found ->
                        found.map(order -> new Event.PreferredElectionsObserved(order.content(), order.znode())));
    }

    /** {@code /isr_change_notification}, with the states of the partitions that its notifications name. */
    CompletableFuture<Optional<Event>> isrChanges(ZkHandle handle) {
        return reader.readChildren(
                        handle, IsrChangeZnode.PARENT, znode -> IsrChangeZnode.decode(znode.path(), znode.data()))
                .thenCompose(notifications -> states(handle, notifications)
                        .thenApply(states -> notifications.isEmpty()
                                ? Optional.empty()
                                : Optional.of(new Event.IsrChangesObserved(znodes(notifications), states))));
    }

    private CompletableFuture<SortedMap<PartitionId, PartitionState>> states(
            ZkHandle handle, List<Found<List<PartitionId>>> notifications) {
        Set<PartitionId> named = new TreeSet<>();
        notifications.forEach(notification -> named.addAll(notification.content()));
        List<PartitionId> partitions = new ArrayList<>(named);
        List<String> paths = partitions.stream().map(PartitionStateZnode::path).toList();
        return Calls.readAll(handle, paths, 1).thenApply(read -> {
            SortedMap<PartitionId, PartitionState> states = new TreeMap<>();
            for (int i = 0; i < paths.size(); i++) {
                PartitionId partition = partitions.get(i);
                reader.decode(
                                paths.get(i),
                                read.get(i),
                                znode -> PartitionStateZnode.decode(partition, znode.data(), znode.version()))
                        .ifPresent(found -> states.put(partition, found.content()));
            }
            return states;
        });
    }

    /** {@code /log_dir_event_notification}. */
    CompletableFuture<Optional<Event>> logDirEvents(ZkHandle handle) {
        return reader.readChildren(
                        handle, LogDirEventZnode.PARENT, znode -> LogDirEventZnode.decode(znode.path(), znode.data()))
                .thenApply(notifications -> {
                    Set<Integer> brokers = new HashSet<>();
                    notifications.forEach(notification -> brokers.add(notification.content()));
                    return notifications.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new Event.LogDirEventsObserved(znodes(notifications), brokers));
                });
    }

    private static <T> List<ReadZnode> znodes(List<Found<T>> found) {
        return found.stream().map(Found::znode).toList();
    }

    /** The overrides in {@code /config/brokers}. For this broker, its own take precedence over the defaults. */
    CompletableFuture<Event.BrokerConfigObserved> brokerConfig(ZkHandle handle) {
        String parent = ConfigZnode.EntityType.BROKERS.parent();
        return reader.readChildren(handle, parent, znode -> ConfigZnode.decode(znode.path(), znode.data()))
                .thenApply(found -> {
                    Map<String, Map<String, String>> byName = new HashMap<>();
                    found.forEach(entity ->
                            byName.put(entity.znode().path().substring(parent.length() + 1), entity.content()));
                    reader.badZnodes().reasons().keySet().stream()
                            .filter(path -> path.startsWith(parent + "/"))
                            .forEach(
                                    path -> byName.put(path.substring(parent.length() + 1), ConfigZnode.IF_UNREADABLE));
                    Map<String, String> defaults = byName.getOrDefault(ConfigZnode.DEFAULT_ENTITY, Map.of());
                    Map<String, String> config = new TreeMap<>(defaults);
                    config.putAll(byName.getOrDefault(Integer.toString(brokerId), Map.of()));
                    Map<Integer, Integer> minIsrs = new HashMap<>();
                    for (int id : RegentNodeZnodes.ids(byName.keySet())) {
                        MinIsrOverrides.in(byName.getOrDefault(Integer.toString(id), Map.of()))
                                .ifPresent(minIsr -> minIsrs.put(id, minIsr));
                    }
                    return new Event.BrokerConfigObserved(
                            config, new MinIsrOverrides(MinIsrOverrides.in(defaults), minIsrs));
                });
    }

    /** The valid registrations under {@code /brokers/ids} or a similar parent. */
    CompletableFuture<List<BrokerRegistration>> registrations(ZkHandle handle, String parent) {
        return registered(handle, parent).thenApply(Registered::nodes);
    }

    /**
     * @param listedControllers the ids of the children that are no registrations, see {@link ControllerListingZnode}
     */
    record Registered(List<BrokerRegistration> nodes, Set<Integer> listedControllers) {}

    CompletableFuture<Registered> registered(ZkHandle handle, String parent) {
        Set<Integer> listed = new TreeSet<>();
        return reader.readChildren(handle, parent, znode -> {
                    int id = BrokerZnode.brokerId(znode.path().substring(parent.length() + 1));
                    if (ControllerListingZnode.matches(znode.data())) {
                        listed.add(id);
                    }
                    return BrokerZnode.decode(id, znode.data(), znode.czxid());
                })
                .thenApply(found -> new Registered(
                        found.stream()
                                .map(Found::content)
                                .filter(node -> !listed.contains(node.id()))
                                .toList(),
                        listed));
    }
}
