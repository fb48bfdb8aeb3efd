package io.regent.controller.zk.store;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.Operations;
import io.regent.metadata.PlanHead;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.RequestedReassignments;
import io.regent.metadata.TopicDeletion;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.IsrChangeZnode;
import io.regent.metadata.znode.LogDirEventZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.PreferredElectionZnode;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.zookeeper.AddWatchMode;

/**
 * Watches the znodes that matter to the controller, except topics: the active controller, the registered brokers, and
 * requests of tools. Reports each change as a {@link StoreEvent}, and adds what was last read to the image of a new
 * term. Session's thread only.
 */
final class ControllerWatches {

    private final ZkSession session;
    private final BadZnodes badZnodes;
    private final Function<Znode, Optional<ControllerZnode.Content>> contentOf;
    private final Consumer<StoreEvent> listener;
    private final Consumer<List<String>> onSilenceReports;
    private final Runnable onImageChange;
    private final IncompatibleBrokers incompatible = new IncompatibleBrokers();
    private final List<WatchedZnode<?>> all = new ArrayList<>();
    private final List<WatchedZnode<?>> imageParts = new ArrayList<>();
    private final List<WatchedZnode<Optional<Event>>> requests = new ArrayList<>();

    private final WatchedZnode<Optional<Znode>> controller;
    private final WatchedZnode<Optional<Znode>> epoch;
    private final WatchedZnode<StoreEvent.BrokersObserved> brokers;
    private final WatchedZnode<List<String>> deletions;
    private final WatchedZnode<RequestedReassignments> reassignments;
    private final WatchedZnode<Event.BrokerConfigObserved> brokerConfig;
    private final WatchedZnode<ZnodeCopy<ProducerIdBlock>> producerIds;
    private final WatchedZnode<ZnodeCopy<FinalizedFeatures>> features;
    private final WatchedZnode<BrokerMarks> marks;
    private final WatchedZnode<Optional<PlanHead>> plan;

    private Optional<List<String>> unreportedSilence = Optional.empty();

    /**
     * @param brokerId this node, whose configuration is read
     * @param contentOf parses {@code /controller}
     * @param listener gets the events
     * @param onSilenceReports gets the names of the znodes by which nodes report silent ones
     * @param onImageChange is run after each change of the image has been reported
     */
    ControllerWatches(
            ZkSession session,
            int brokerId,
            BadZnodes badZnodes,
            Function<Znode, Optional<ControllerZnode.Content>> contentOf,
            Consumer<StoreEvent> listener,
            Consumer<List<String>> onSilenceReports,
            Runnable onImageChange) {
        this.session = session;
        this.badZnodes = badZnodes;
        this.contentOf = contentOf;
        this.listener = listener;
        this.onSilenceReports = onSilenceReports;
        this.onImageChange = onImageChange;
        // The epoch is read first, so that after a reconnect a new controller is never paired with an old epoch.
        epoch = added(new WatchedZnode<>(
                ControllerEpochZnode.PATH,
                AddWatchMode.PERSISTENT,
                session,
                Optional.empty(),
                handle -> handle.read(ControllerEpochZnode.PATH),
                this::epochRead));
        controller = added(new WatchedZnode<>(
                ControllerZnode.PATH,
                AddWatchMode.PERSISTENT,
                session,
                Optional.empty(),
                handle -> handle.read(ControllerZnode.PATH),
                this::controllerRead));
        ZnodeReader reader = new ZnodeReader(badZnodes);
        AdminZnodeReaders adminReaders = new AdminZnodeReaders(reader, brokerId);
        brokers = addImagePart(
                BrokerZnode.PARENT,
                AddWatchMode.PERSISTENT_RECURSIVE,
                new StoreEvent.BrokersObserved(List.of()),
                handle -> new RegisteredBrokersReader(reader, adminReaders)
                        .read(handle)
                        .thenApply(incompatible::hideIn),
                observed -> observed);
        added(new WatchedZnode<>(
                RegistrationTagZnode.PARENT,
                AddWatchMode.PERSISTENT,
                session,
                List.of(),
                handle -> handle.children(RegistrationTagZnode.PARENT),
                this::tagsRead));
        added(new WatchedZnode<>(
                RegentNodeZnodes.CONTROLLERS,
                AddWatchMode.PERSISTENT_RECURSIVE,
                session,
                List.of(),
                handle -> adminReaders.registrations(handle, RegentNodeZnodes.CONTROLLERS),
                this::controllerOnlyNodesRead));
        added(new WatchedZnode<>(
                RegentNodeZnodes.PREFERRED,
                AddWatchMode.PERSISTENT,
                session,
                List.of(),
                handle -> handle.children(RegentNodeZnodes.PREFERRED),
                this::preferredRead));
        added(new WatchedZnode<>(
                SilenceZnodes.PARENT,
                AddWatchMode.PERSISTENT,
                session,
                List.of(),
                handle -> handle.children(SilenceZnodes.PARENT),
                names -> {
                    unreportedSilence = Optional.of(names);
                    reportSilence();
                }));
        deletions = addImagePart(
                DeleteTopicsZnode.PARENT,
                AddWatchMode.PERSISTENT,
                List.of(),
                handle -> handle.children(DeleteTopicsZnode.PARENT),
                topics -> new StoreEvent.Observed(new Event.DeletionsObserved(Set.copyOf(topics))));
        reassignments = addImagePart(
                ReassignPartitionsZnode.PATH,
                AddWatchMode.PERSISTENT,
                RequestedReassignments.NONE,
                handle -> reader.read(
                                handle,
                                ReassignPartitionsZnode.PATH,
                                znode -> ReassignPartitionsZnode.decode(znode.data()))
                        .thenApply(found -> found.map(read -> RequestedReassignments.read(
                                        read.content(),
                                        read.znode().czxid(),
                                        read.znode().version()))
                                .orElse(RequestedReassignments.NONE)),
                orders -> new StoreEvent.Observed(new Event.ReassignmentsObserved(orders)));
        brokerConfig = addImagePart(
                ConfigZnode.EntityType.BROKERS.parent(),
                AddWatchMode.PERSISTENT_RECURSIVE,
                new Event.BrokerConfigObserved(Map.of(), MinIsrOverrides.NONE),
                adminReaders::brokerConfig,
                StoreEvent.Observed::new);
        producerIds = addImagePart(
                ProducerIdBlockZnode.PATH,
                AddWatchMode.PERSISTENT,
                ZnodeCopy.absent(),
                handle -> reader.readCopy(
                        handle, ProducerIdBlockZnode.PATH, znode -> ProducerIdBlockZnode.decode(znode.data())),
                ids -> new StoreEvent.Observed(new Event.ProducerIdsObserved(ids)));
        features = addImagePart(
                FeatureZnode.PATH,
                AddWatchMode.PERSISTENT,
                ZnodeCopy.absent(),
                handle -> reader.readCopy(handle, FeatureZnode.PATH, znode -> FeatureZnode.decode(znode.data())),
                this::featuresRead);
        marks = addImagePart(
                BrokerMarksZnode.PATH,
                AddWatchMode.PERSISTENT,
                BrokerMarks.NONE,
                handle -> reader.readCopy(handle, BrokerMarksZnode.PATH, znode -> BrokerMarksZnode.decode(znode.data()))
                        .thenApply(copy -> copy.content().orElse(BrokerMarks.NONE)),
                found -> new StoreEvent.Observed(new Event.MarksObserved(found)));
        plan = addImagePart(
                PlanZnodes.HEAD,
                AddWatchMode.PERSISTENT,
                Optional.empty(),
                handle -> reader.readCopy(handle, PlanZnodes.HEAD, znode -> PlanZnodes.decodeHead(znode.data()))
                        .thenApply(ZnodeCopy::content),
                head -> new StoreEvent.Observed(new Event.PlanObserved(head)));
        addRequest(PreferredElectionZnode.PATH, adminReaders::preferredElections);
        addRequest(IsrChangeZnode.PARENT, adminReaders::isrChanges);
        addRequest(LogDirEventZnode.PARENT, adminReaders::logDirEvents);
    }

    /** Adds a znode whose content is part of the image, which a term needs from its first step on. */
    private <T> WatchedZnode<T> addImagePart(
            String path,
            AddWatchMode mode,
            T atFirst,
            Function<ZkHandle, CompletableFuture<T>> reader,
            Function<T, StoreEvent> event) {
        WatchedZnode<T> part = added(new WatchedZnode<>(path, mode, session, atFirst, reader, read -> {
            listener.accept(event.apply(read));
            reportSilence();
            onImageChange.run();
        }));
        imageParts.add(part);
        return part;
    }

    /**
     * Witnesses withdraw their reports on a broker that is gone. The withdrawal must not be reported before the removal
     * of its registration, which takes longer to read, or the broker would briefly count as live.
     */
    private void reportSilence() {
        if (unreportedSilence.isPresent() && brokers.isCurrent()) {
            List<String> names = unreportedSilence.get();
            unreportedSilence = Optional.empty();
            onSilenceReports.accept(names);
        }
    }

    /**
     * Watches a znode for requests that the active controller carries out and then deletes. A new term gets all pending
     * requests.
     */
    private void addRequest(String path, Function<ZkHandle, CompletableFuture<Optional<Event>>> reader) {
        requests.add(added(new WatchedZnode<>(
                path, AddWatchMode.PERSISTENT, session, Optional.empty(), reader, this::reportRequest)));
    }

    private void reportRequest(Optional<Event> request) {
        request.ifPresent(event -> listener.accept(new StoreEvent.Observed(event)));
    }

    /** Reports all pending requests, to a term that has just got its image. */
    void reportRequests() {
        requests.forEach(request -> reportRequest(request.last()));
    }

    private <T> WatchedZnode<T> added(WatchedZnode<T> watched) {
        all.add(watched);
        return watched;
    }

    /** Sets all watches in this session and reads the znodes. To be called after a reconnect too. */
    void watch(ZkHandle handle) {
        all.forEach(watched -> watched.watch(handle));
    }

    void stop() {
        all.forEach(WatchedZnode::stop);
    }

    /** Whether all known changes of the image have been read. */
    boolean imageIsCurrent() {
        return imageParts.stream().allMatch(WatchedZnode::isCurrent);
    }

    /** Adds what was last read to an image of the topics. No older event is reported afterwards. */
    ClusterImage addTo(ClusterImage topics) {
        ImageEditor editor = topics.edit();
        brokers.last().brokers().forEach(editor::putBroker);
        deletions.last().forEach(name -> editor.putDeletion(name, TopicDeletion.REQUESTED));
        return editor.setRequestedReassignments(reassignments.last())
                .setBrokerConfig(brokerConfig.last().config())
                .setMinIsrOverrides(brokerConfig.last().minIsr())
                .setProducerIds(producerIds.last())
                .setFeatures(features.last())
                .setOperations(Operations.NONE.withMarks(marks.last()).withHead(plan.last()))
                .image();
    }

    /** The znodes of the current term: {@code /controller} and {@code /controller_epoch}. */
    record TermZnodes(Znode controller, Znode epoch) {}

    /** The term of this ZooKeeper-mode controller, if it owns {@code /controller} and both znodes are current. */
    Optional<TermZnodes> termOf(int controllerId) {
        boolean known =
                controller.isCurrent() && epoch.isCurrent() && epoch.last().isPresent();
        return controller
                .last()
                .filter(znode -> known
                        && contentOf
                                .apply(znode)
                                .filter(content -> !content.isKRaft() && content.brokerId() == controllerId)
                                .isPresent())
                .map(znode -> new TermZnodes(znode, epoch.last().orElseThrow()));
    }

    /** Whether {@link #termOf} waits for a read. */
    boolean isReadingTerm() {
        return !controller.isCurrent() || !epoch.isCurrent();
    }

    /** The zxid that created {@code /controller}, as last read. It differs from term to term. */
    Optional<Long> controllerCreation() {
        return controller.last().map(Znode::czxid);
    }

    /**
     * Reads the brokers again if a changed tag may matter. When the session of a deregistered broker ends, only its tag
     * disappears, and nothing changes under {@code /brokers/ids}.
     */
    private void tagsRead(List<String> names) {
        if (!brokers.isCurrent() || !brokers.last().deregistered().isEmpty()) {
            brokers.readAgain();
        }
    }

    IncompatibleBrokers incompatible() {
        return incompatible;
    }

    private void preferredRead(List<String> names) {
        Set<Integer> nominees = RegentNodeZnodes.nominees(names);
        listener.accept(new StoreEvent.PreferredControllersObserved(
                nominees.isEmpty() ? RegentNodeZnodes.ids(names) : nominees, !nominees.isEmpty()));
    }

    private void controllerOnlyNodesRead(List<BrokerRegistration> controllers) {
        incompatible.setControllerOnlyNodes(controllers);
        listener.accept(new StoreEvent.ControllerOnlyNodesObserved(controllers));
    }

    private StoreEvent featuresRead(ZnodeCopy<FinalizedFeatures> found) {
        if (incompatible.require(found)) {
            brokers.readAgain();
        }
        return new StoreEvent.Observed(new Event.FeaturesObserved(found));
    }

    private void controllerRead(Optional<Znode> znode) {
        if (znode.isEmpty()) {
            badZnodes.resolved(ControllerZnode.PATH);
        }
        Optional<ControllerZnode.Content> content = znode.flatMap(contentOf);
        if (content.filter(ControllerZnode.Content::isKRaft).isPresent()) {
            listener.accept(new StoreEvent.KRaftControllerObserved(content.get().brokerId()));
            return;
        }
        OptionalInt owner =
                content.map(found -> OptionalInt.of(found.brokerId())).orElse(OptionalInt.empty());
        boolean ours = znode.isPresent()
                && session.handle()
                        .filter(handle -> handle.sessionId() == znode.get().owner())
                        .isPresent();
        listener.accept(new StoreEvent.ControllerObserved(znode.isPresent(), owner, ours));
    }

    private void epochRead(Optional<Znode> znode) {
        if (znode.isEmpty()) {
            return;
        }
        try {
            int observed = ControllerEpochZnode.decode(znode.get().data());
            badZnodes.resolved(ControllerEpochZnode.PATH);
            listener.accept(new StoreEvent.EpochObserved(observed));
        } catch (BadZnodeException e) {
            badZnodes.report(e);
        }
    }
}
