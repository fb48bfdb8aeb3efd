package io.regent.controller.zk.store;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.zk.registry.TermSeries;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Operations;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.EpochFloorsZnode;
import io.regent.metadata.znode.FormerOrdersZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.ObsoleteClaimsZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.TermCountZnode;
import io.regent.metadata.znode.ThrottlesZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the known brokers, the epoch floors and the progress of the plan for a term that has just begun. Only the
 * active controller writes them, so standbys need not watch them. In a healthy cluster this takes one round trip.
 * Session's thread only.
 */
record HistoryLoader(ZkHandle handle, int maxInFlight) {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryLoader.class);

    private static final List<String> ROOTS = List.of(KnownBrokersZnode.PATH, TermCountZnode.PATH);

    private static final List<String> OPERATIONS =
            List.of(PlanProgressZnode.PATH, FormerOrdersZnode.PATH, ThrottlesZnode.PATH);

    /** Creates the znodes that the term writes to, if they are missing. */
    CompletableFuture<StoredHistory> load(Term term) {
        return load(
                        this::createRoots,
                        (stored, count) -> CompletableFuture.completedFuture(inherited(stored, term, count)))
                .thenCombine(deleteClaims(term), (history, deleted) -> history);
    }

    /** As {@link #load} for a term that would begin now, but assumes that missing znodes could be created. */
    CompletableFuture<StoredHistory> read() {
        return load(
                () -> CompletableFuture.completedFuture(true),
                (stored, count) -> TermSeries.read(handle).thenApply(TermSeries::inherited));
    }

    /** @param inherited gets the stored record and the count of Regent's terms */
    private CompletableFuture<StoredHistory> load(
            Supplier<CompletableFuture<Boolean>> ifRootsAreMissing,
            BiFunction<KnownBrokers, Integer, CompletableFuture<KnownBrokers>> inherited) {
        CompletableFuture<List<Optional<Znode>>> roots = handle.readAll(
                Stream.concat(ROOTS.stream(), OPERATIONS.stream()).toList());
        CompletableFuture<EpochFloors> floors = readEpochFloors();
        return roots.thenCompose(read -> {
            CompletableFuture<Boolean> isWritable =
                    read.subList(0, ROOTS.size()).stream().allMatch(Optional::isPresent)
                            ? CompletableFuture.completedFuture(true)
                            : ifRootsAreMissing.get();
            CompletableFuture<KnownBrokers> known = inherited.apply(
                    knownBrokers(read.get(0)), read.get(1).map(Znode::version).orElse(0));
            return CompletableFuture.allOf(isWritable, known, floors)
                    .thenApply(done -> new StoredHistory(
                            known.join(),
                            operations(read.subList(ROOTS.size(), read.size())),
                            floors.join(),
                            isWritable.join()));
        });
    }

    private static KnownBrokers inherited(KnownBrokers stored, Term term, int regentTerms) {
        KnownBrokers inherited = stored.inheritedBy(term.epoch(), regentTerms);
        if (stored.isKept() && !inherited.isKept()) {
            LOG.info(
                    "[{}] {} is from controller epoch {}, and not all terms since are known to be Regent's. The controller"
                            + " assumes that the restarts of brokers were handled, as Apache Kafka's does.",
                    term,
                    KnownBrokersZnode.PATH,
                    stored.controllerEpoch());
        }
        return inherited;
    }

    private CompletableFuture<Boolean> createRoots() {
        CompletableFuture<Boolean> all = create("/regent").thenApply(parent -> true);
        for (String path : ROOTS) {
            // A term can keep its history without being counted.
            all = all.thenCombine(
                    create(path), (others, exists) -> others && (exists || path.equals(TermCountZnode.PATH)));
        }
        return all.thenApply(exist -> {
            if (!exist) {
                LOG.warn("Cannot create {}. The next controller will not know which brokers have restarted.", ROOTS);
            }
            return exist;
        });
    }

    /** Whether the znode exists afterwards. */
    private CompletableFuture<Boolean> create(String path) {
        return handle.create(path, new byte[0], CreateMode.PERSISTENT).handle((created, thrown) -> {
            if (thrown != null && ZkFailure.of(thrown).outcomeUnknown()) {
                throw ZkFailure.of(thrown);
            }
            return thrown == null || ZkFailure.of(thrown).is(Code.NODEEXISTS);
        });
    }

    private static KnownBrokers knownBrokers(Optional<Znode> znode) {
        return decoded(znode, found -> KnownBrokersZnode.decode(found.data())).orElse(KnownBrokers.NONE);
    }

    /** A controller must work without the right to read them. */
    private CompletableFuture<EpochFloors> readEpochFloors() {
        return handle.read(EpochFloorsZnode.PATH)
                .thenApply(HistoryLoader::epochFloors)
                .exceptionally(thrown -> {
                    ZkFailure failure = ZkFailure.of(thrown);
                    if (!failure.is(Code.NOAUTH)) {
                        throw failure;
                    }
                    LOG.warn(
                            "Cannot read {}, so consumers may skip records of a deleted topic that is created again: {}",
                            EpochFloorsZnode.PATH,
                            failure.getMessage());
                    return EpochFloors.NONE;
                });
    }

    private static EpochFloors epochFloors(Optional<Znode> znode) {
        return decoded(znode, found -> EpochFloorsZnode.decode(found.data())).orElse(EpochFloors.NONE);
    }

    /** Without its progress a plan begins again, and finds the moves that are done. */
    private static Operations operations(List<Optional<Znode>> read) {
        return Operations.NONE
                .withProgress(decoded(read.get(0), found -> PlanProgressZnode.decode(found.data()))
                        .orElse(PlanProgress.NONE))
                .withFormerOrders(decoded(read.get(1), found -> FormerOrdersZnode.decode(found.data()))
                        .orElseGet(TreeMap::new))
                .withOwnThrottles(read.get(2).isPresent());
    }

    private static <T> Optional<T> decoded(Optional<Znode> znode, ZnodeReader.Decoder<T> decoder) {
        try {
            return znode.isEmpty() ? Optional.empty() : Optional.of(decoder.decode(znode.get()));
        } catch (BadZnodeException e) {
            LOG.warn("{}. The controller overwrites it.", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Deletes the claims of earlier releases. Their controllers would accept a claim although this term has changed its
     * partition, so the claims must be gone before the term writes anything.
     */
    private CompletableFuture<?> deleteClaims(Term term) {
        return handle.children(ObsoleteClaimsZnode.PARENT)
                .thenCompose(names -> Calls.pipeline(
                        Calls.batches(names.stream()
                                .map(name -> ObsoleteClaimsZnode.PARENT + "/" + name)
                                .toList()),
                        maxInFlight,
                        paths -> delete(term, paths)))
                .exceptionally(thrown -> {
                    ZkFailure failure = ZkFailure.of(thrown);
                    if (!failure.is(Code.NOAUTH) && !failure.is(Code.NOTEMPTY)) {
                        throw failure;
                    }
                    LOG.warn(
                            "Cannot delete the children of {}: {}. They are obsolete; delete them before you migrate to KRaft.",
                            ObsoleteClaimsZnode.PARENT,
                            failure.getMessage());
                    return List.of();
                });
    }

    private CompletableFuture<List<OpResult>> delete(Term term, List<String> paths) {
        return handle.multi(Stream.concat(
                        Stream.of(Op.check(ControllerEpochZnode.PATH, term.epochVersion())),
                        paths.stream().map(path -> Op.delete(path, -1)))
                .toList());
    }
}
