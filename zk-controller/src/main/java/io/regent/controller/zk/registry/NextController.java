package io.regent.controller.zk.registry;

import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerListingZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * What a restarted broker can tell about the controller that follows if the active one is dead too.
 *
 * @param noticesRestart whether it is sure to be Regent's and to remember which registrations were handled. Any other
 *     controller sees only the new registration, and lets the broker keep its roles although its logs may have lost
 *     records
 * @param hasOtherBrokers whether any other broker has a session, even if a controller has removed its registration
 */
record NextController(boolean noticesRestart, boolean hasOtherBrokers) {

    /** Session's thread only. */
    static CompletableFuture<NextController> read(ZkHandle handle, int brokerId) {
        CompletableFuture<TermSeries> series = TermSeries.read(handle);
        return otherBrokers(handle, brokerId)
                .thenCompose(others -> handle.children(RegistrationTagZnode.PARENT)
                        .thenCompose(tags -> {
                            boolean hasOthers = !others.isEmpty()
                                    || tags.stream()
                                            .anyMatch(name -> RegistrationTagZnode.brokerId(name)
                                                            .orElse(brokerId)
                                                    != brokerId);
                            return areTagged(handle, others, tags)
                                    .thenCombine(
                                            series,
                                            (allRegent, terms) -> new NextController(
                                                    allRegent
                                                            && (terms.isFirst()
                                                                    || terms.inherited()
                                                                            .isKept()),
                                                    hasOthers));
                        }));
    }

    private static CompletableFuture<List<Znode>> otherBrokers(ZkHandle handle, int brokerId) {
        return handle.children(BrokerZnode.PARENT)
                .thenCompose(names -> Calls.readAll(
                        handle,
                        RegentNodeZnodes.ids(names).stream()
                                .filter(id -> id != brokerId)
                                .map(BrokerZnode::path)
                                .toList(),
                        1))
                .thenApply(read -> read.stream()
                        .flatMap(Optional::stream)
                        .filter(znode -> !ControllerListingZnode.matches(znode.data()))
                        .toList());
    }

    /**
     * The tags are read after the registrations. A tag that is newer or gone by then is from a Regent broker that has
     * just restarted.
     */
    private static CompletableFuture<Boolean> areTagged(
            ZkHandle handle, List<Znode> registrations, List<String> names) {
        List<String> paths = names.stream()
                .map(name -> RegistrationTagZnode.PARENT + "/" + name)
                .toList();
        return Calls.readAll(handle, paths, 1)
                .thenApply(
                        tags -> registrations.stream().allMatch(registration -> isTagged(registration, names, tags)));
    }

    private static boolean isTagged(Znode registration, List<String> names, List<Optional<Znode>> tags) {
        for (int i = 0; i < names.size(); i++) {
            OptionalInt id = RegistrationTagZnode.brokerId(names.get(i));
            if (id.isPresent()
                    && BrokerZnode.path(id.getAsInt()).equals(registration.path())
                    && tags.get(i)
                            .map(tag -> tag.czxid() >= registration.czxid())
                            .orElse(true)) {
                return true;
            }
        }
        return false;
    }
}
