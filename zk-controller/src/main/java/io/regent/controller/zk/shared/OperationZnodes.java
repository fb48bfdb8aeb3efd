package io.regent.controller.zk.shared;

import static java.util.function.Predicate.not;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.HealingReport;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Throttle;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.HealingZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.PreferredElectionZnode;
import io.regent.metadata.znode.ThrottlesZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;

/**
 * Reads and writes plans and marks for commands, pages and healing. Each write checks the version that was read, so of
 * two writers that have read the same state only one succeeds.
 *
 * <p>Thread-safe. Futures complete on the session's thread, and fail as those of {@link RetriedCall}.
 */
public final class OperationZnodes {
    private static final List<String> PATHS = List.of(
            BrokerMarksZnode.PATH,
            PlanZnodes.HEAD,
            PlanProgressZnode.PATH,
            ControllerZnode.PATH,
            ControllerEpochZnode.PATH,
            KnownBrokersZnode.PATH);

    private final ZkSession session;

    /** The kind of the active controller, which decides whether plans are executed and marks are respected. */
    public enum ControllerKind {
        NONE,
        REGENT,
        KAFKA
    }

    /**
     * The state at one moment.
     *
     * @param controllerKind for a moment after its election, a Regent controller counts as Kafka's
     * @param unreadable the reason for each znode that cannot be parsed. Such a znode counts as empty
     */
    public record Stored(
            ZnodeCopy<BrokerMarks> marksZnode,
            ZnodeCopy<PlanHead> headZnode,
            PlanProgress progress,
            OptionalInt controllerId,
            ControllerKind controllerKind,
            KnownBrokers known,
            List<String> unreadable) {

        public BrokerMarks marks() {
            return marksZnode.content().orElse(BrokerMarks.NONE);
        }

        /**
         * The abandoned brokers. Only Regent's controller records whether one has been back, so there are none under
         * another.
         */
        public Set<Integer> abandoned() {
            return controllerKind == ControllerKind.REGENT
                    ? Sets.filter(marks().abandoned().keySet(), id -> marks().isAbandoned(id, known))
                    : Set.of();
        }

        /** The last plan, whether or not it has ended. */
        public Optional<PlanHead> head() {
            return headZnode.content();
        }

        public Optional<PlanHead> openPlan() {
            return head().filter(head -> !progress.hasEnded(head));
        }

        /** The status of the last plan; empty until a controller has begun it. */
        public Optional<PlanStatus> status() {
            return head().filter(head -> head.id().equals(progress.planId())).map(head -> progress.status());
        }
    }

    public OperationZnodes(ZkSession session) {
        this.session = session;
    }

    public CompletableFuture<Stored> read() {
        return RetriedCall.call(session, OperationZnodes::readOnce);
    }

    /** As {@link #read}, in one attempt. */
    public static CompletableFuture<Stored> readOnce(ZkHandle handle) {
        return handle.readAll(PATHS).thenApply(OperationZnodes::stored);
    }

    /**
     * The throttles that the open plan needs, as {@link ThrottlesZnode} has them; none if there is no such plan or that
     * znode is invalid.
     */
    public CompletableFuture<SortedMap<String, SortedMap<String, Throttle>>> throttlesOfOpenPlan() {
        return read().thenCombine(
                        RetriedCall.call(session, handle -> handle.read(ThrottlesZnode.PATH)),
                        (stored, record) -> stored.openPlan()
                                .flatMap(head -> copy(record, ThrottlesZnode::decode, new ArrayList<>())
                                        .content())
                                .orElseGet(TreeMap::new));
    }

    /**
     * The throttle rates that other clients have set below this plan's rate, lowest first. Empty for a plan without a
     * rate, which throttles no replica.
     */
    public CompletableFuture<List<ForeignRate>> lowerRates(PlanHead head) {
        if (head.bytesPerSecond().isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return RetriedCall.call(
                session,
                handle -> ForeignRates.read(handle, head.bytesPerSecond().getAsLong()));
    }

    private static Stored stored(List<Optional<Znode>> read) {
        List<String> unreadable = new ArrayList<>();
        ZnodeCopy<BrokerMarks> marks = copy(read.get(0), BrokerMarksZnode::decode, unreadable);
        ZnodeCopy<PlanHead> head = copy(read.get(1), PlanZnodes::decodeHead, unreadable);
        PlanProgress progress = copy(read.get(2), PlanProgressZnode::decode, unreadable)
                .content()
                .orElse(PlanProgress.NONE);
        Optional<ControllerZnode.Content> controller =
                copy(read.get(3), ControllerZnode::decode, unreadable).content();
        Optional<Integer> epoch =
                copy(read.get(4), ControllerEpochZnode::decode, unreadable).content();
        // A Regent controller begins each term by writing its epoch to the znode of the known brokers.
        Optional<KnownBrokers> known =
                copy(read.get(5), KnownBrokersZnode::decode, unreadable).content();
        Optional<Integer> regentsEpoch = known.map(KnownBrokers::controllerEpoch);
        ControllerKind kind =
                epoch.isPresent() && epoch.equals(regentsEpoch) ? ControllerKind.REGENT : ControllerKind.KAFKA;
        return new Stored(
                marks,
                head,
                progress,
                controller.stream().mapToInt(ControllerZnode.Content::brokerId).findFirst(),
                controller.isEmpty() ? ControllerKind.NONE : kind,
                known.orElse(KnownBrokers.NONE),
                unreadable);
    }

    private interface Decoder<T> {
        T decode(byte[] data) throws BadZnodeException;
    }

    private static <T> ZnodeCopy<T> copy(Optional<Znode> znode, Decoder<T> decoder, List<String> unreadable) {
        if (znode.isEmpty()) {
            return ZnodeCopy.absent();
        }
        try {
            return ZnodeCopy.of(decoder.decode(znode.get().data()), znode.get().version());
        } catch (BadZnodeException e) {
            unreadable.add(e.getMessage());
            return ZnodeCopy.unreadable(znode.get().version());
        }
    }

    /** What the open plan has left to do; nothing if there is no such plan, or its moves cannot be read. */
    public CompletableFuture<List<Move>> unsettledMoves(Stored read) {
        return read.openPlan()
                .map(head -> RetriedCall.call(session, handle -> new MovesReader(handle).read(head))
                        .thenApply(moves -> read.progress().unsettled(head, moves)))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    /** Replaces the marks. Returns false and writes nothing if the marks have changed since they were read. */
    public CompletableFuture<Boolean> setMarks(Stored read, BrokerMarks next) {
        return dataOf(BrokerMarksZnode.PATH)
                .thenCompose(data -> swap(
                        BrokerMarksZnode.PATH, read.marksZnode(), BrokerMarksZnode.rewrite(data, next), List.of()));
    }

    /**
     * Replaces the head of the current plan. Returns false and writes nothing if the head has changed since it was
     * read.
     */
    public CompletableFuture<Boolean> setHead(Stored read, PlanHead next) {
        return setHead(read, next, List.of());
    }

    private CompletableFuture<Boolean> setHead(Stored read, PlanHead next, List<Op> others) {
        return dataOf(PlanZnodes.HEAD)
                .thenCompose(data -> swap(PlanZnodes.HEAD, read.headZnode(), PlanZnodes.rewrite(data, next), others));
    }

    /**
     * Reads the data whose foreign fields a write must keep. If it is newer than the caller's state, that write fails.
     */
    private CompletableFuture<byte[]> dataOf(String path) {
        return RetriedCall.call(session, handle -> handle.read(path))
                .thenApply(znode -> znode.map(Znode::data).orElseGet(() -> new byte[0]));
    }

    /**
     * Stores a new plan together with the marks. False if the plan or the marks have changed since they were read.
     *
     * @param read the state that was read. If it has an open plan, the new plan replaces that plan and should cover its
     *     running moves, which otherwise lose their throttles
     */
    public CompletableFuture<Boolean> storePlan(Stored read, Plan plan, BrokerMarks marks) {
        return storePlan(read, plan, marks, List.of());
    }

    private CompletableFuture<Boolean> storePlan(Stored read, Plan plan, BrokerMarks marks, List<Op> others) {
        return dataOf(BrokerMarksZnode.PATH).thenCompose(data -> {
            List<Op> ops = new ArrayList<>(others);
            ops.add(write(BrokerMarksZnode.PATH, read.marksZnode(), BrokerMarksZnode.rewrite(data, marks)));
            return replacePlan(read, plan, ops);
        });
    }

    private CompletableFuture<Boolean> replacePlan(Stored read, Plan plan, List<Op> ops) {
        String id = plan.head().id();
        return RetriedCall.call(session, handle -> handle.children(PlanZnodes.MOVES))
                .thenCompose(older -> storeChunks(plan)
                        .thenCompose(
                                stored -> swap(PlanZnodes.HEAD, read.headZnode(), PlanZnodes.encode(plan.head()), ops))
                        .thenCompose(isSwapped -> isSwapped ? CompletableFuture.completedFuture(true) : isLastPlan(id))
                        .thenCompose(isStored -> deleteChunks(
                                        isStored
                                                ? older.stream()
                                                        .filter(not(id::equals))
                                                        .toList()
                                                : List.of(id))
                                .thenApply(done -> isStored)));
    }

    /**
     * Whether the stored head belongs to this plan. Its content may differ from what was written, because another
     * command may have paused the plan between a write whose reply was lost and its repetition.
     */
    private CompletableFuture<Boolean> isLastPlan(String id) {
        return read().thenApply(now -> now.head().map(PlanHead::id).equals(Optional.of(id)));
    }

    /**
     * Deletes the moves of these plans, which a command or a controller may have left behind when it died. If the
     * deletion fails, storing the next plan tries again.
     */
    private CompletableFuture<Boolean> deleteChunks(List<String> planIds) {
        return RetriedCall.call(
                        session,
                        handle -> Calls.pipeline(
                                planIds.stream().map(PlanZnodes::chunksPath).toList(),
                                1,
                                parent -> handle.children(parent)
                                        .thenCompose(names -> handle.multi(Stream.concat(
                                                        names.stream().map(name -> parent + "/" + name),
                                                        Stream.of(parent))
                                                .map(path -> Op.delete(path, -1))
                                                .toList()))))
                .handle((deleted, failure) -> failure == null);
    }

    public CompletableFuture<ZnodeCopy<HealingReport>> readHealing() {
        return RetriedCall.call(
                session,
                handle -> handle.read(HealingZnode.PATH)
                        .thenApply(znode -> copy(znode, HealingZnode::decode, new ArrayList<>())));
    }

    /** Replaces the healing report. Returns false and writes nothing if the report has changed since it was read. */
    public CompletableFuture<Boolean> setHealing(ZnodeCopy<HealingReport> read, HealingReport next) {
        return swap(HealingZnode.PATH, read, HealingZnode.encode(next), List.of());
    }

    /** As {@link #storePlan} and {@link #setHealing}, in one write. */
    public CompletableFuture<Boolean> startHealing(
            Stored read, Plan plan, ZnodeCopy<HealingReport> report, HealingReport next) {
        return storePlan(
                read, plan, read.marks(), List.of(write(HealingZnode.PATH, report, HealingZnode.encode(next))));
    }

    /**
     * Cancels the open plan and replaces the report in one write. Returns false and writes nothing if either has
     * changed since it was read.
     */
    public CompletableFuture<Boolean> cancelHealing(Stored read, ZnodeCopy<HealingReport> report, HealingReport next) {
        PlanHead cancelled = read.openPlan().orElseThrow().withCommand(PlanHead.Command.CANCEL);
        return setHead(read, cancelled, List.of(write(HealingZnode.PATH, report, HealingZnode.encode(next))));
    }

    private CompletableFuture<Boolean> storeChunks(Plan plan) {
        CompletableFuture<Boolean> stored = ensureRoot();
        for (String parent :
                List.of(PlanZnodes.MOVES, PlanZnodes.chunksPath(plan.head().id()))) {
            stored = stored.thenCompose(done -> create(parent, new byte[0]));
        }
        Iterator<String> paths = PlanZnodes.chunkPaths(plan.head()).iterator();
        for (List<Move> chunk : Lists.partition(plan.moves(), PlanZnodes.MOVES_PER_CHUNK)) {
            String path = paths.next();
            stored = stored.thenCompose(done -> create(path, PlanZnodes.encodeChunk(chunk)));
        }
        return stored;
    }

    private CompletableFuture<Boolean> ensureRoot() {
        return create("/regent", new byte[0]);
    }

    /**
     * Asks the controller, Regent's or Kafka's, to elect the preferred leaders of these partitions. Returns false if an
     * earlier request is still pending.
     *
     * @param partitions at most {@link PlanZnodes#MOVES_PER_CHUNK}
     */
    public CompletableFuture<Boolean> requestPreferredElections(List<PartitionId> partitions) {
        return create(PreferredElectionZnode.PATH, PreferredElectionZnode.encode(partitions));
    }

    /** Creates a persistent znode. Returns false if the znode already exists. */
    private CompletableFuture<Boolean> create(String path, byte[] data) {
        return RetriedCall.call(
                session, handle -> applied(handle, List.of(ZnodeAcls.create(path, data, CreateMode.PERSISTENT))));
    }

    /**
     * Writes the znode if it is unchanged since it was read. A write that is repeated after a lost reply conflicts with
     * itself, so a conflict counts as success if the znode has the wanted content.
     */
    private CompletableFuture<Boolean> swap(String path, ZnodeCopy<?> read, byte[] data, List<Op> others) {
        List<Op> ops = Stream.concat(Stream.of(write(path, read, data)), others.stream())
                .toList();
        return ensureRoot()
                .thenCompose(created -> RetriedCall.call(
                        session,
                        handle -> applied(handle, ops)
                                .thenCompose(done -> done
                                        ? CompletableFuture.completedFuture(true)
                                        : handle.read(path)
                                                .thenApply(found -> found.filter(
                                                                znode -> Arrays.equals(znode.data(), data))
                                                        .isPresent()))));
    }

    private static Op write(String path, ZnodeCopy<?> read, byte[] data) {
        return read.exists()
                ? Op.setData(path, data, read.version())
                : ZnodeAcls.create(path, data, CreateMode.PERSISTENT);
    }

    private static CompletableFuture<Boolean> applied(ZkHandle handle, List<Op> ops) {
        return handle.multi(ops).handle((results, thrown) -> {
            if (thrown != null
                    && !ZkFailure.of(thrown).is(Code.NODEEXISTS)
                    && !ZkFailure.of(thrown).is(Code.BADVERSION)) {
                throw ZkFailure.of(thrown);
            }
            return thrown == null;
        });
    }
}
