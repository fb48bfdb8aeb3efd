package io.regent.controller.link;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.DiskQueries;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.NettyTransport;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.port.BrokerLink;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicImage;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BrokerLink} with one {@link BrokerChannel} for each live or suspected broker.
 *
 * <p>Called by the controller's loop only; it never blocks.
 */
public final class BrokerChannels implements BrokerLink {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerChannels.class);

    private static final String TOTAL_QUEUE_SIZE = "TotalQueueSize";
    private static final String UNUSABLE_BROKERS = "UnusableBrokerCount";

    private final LinkSettings settings;
    private final Connector connector;
    private final BrokerTransport transport;
    private final DiskQueries diskQueries;
    private final Denials denials;
    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.controller", "ControllerChannelManager");
    private final Map<Integer, BrokerChannel> channels = new ConcurrentHashMap<>();

    private final Object distributing = new Object();

    private Consumer<LinkEvent> listener = event -> {};
    private TermContext context;
    /** Whether the first decision of the term is completely announced. */
    private boolean isSettled;
    /** Whether the term has its first live brokers. A broker that registers after that has just started. */
    private boolean hasBrokers;

    /** The registrations that the next {@link #setLiveBrokers} keeps or opens channels to, besides the live ones. */
    private List<BrokerRegistration> suspected = List.of();

    /** Creates channels that connect over Netty. */
    public BrokerChannels(LinkSettings settings, Connector connector) {
        this(settings, connector, new NettyTransport(settings, connector));
    }

    /** @param transport is closed with the channels */
    public BrokerChannels(LinkSettings settings, Connector connector, BrokerTransport transport) {
        this.settings = settings;
        this.connector = connector;
        this.transport = transport;
        this.diskQueries = new DiskQueries(transport.nextLoop());
        this.denials = new Denials(connector.principal(), LOG::warn);
        metrics.newGauge(
                TOTAL_QUEUE_SIZE,
                () -> channels.values().stream()
                        .mapToInt(BrokerChannel::queueSize)
                        .sum());
        for (Obstacle.Cause cause : Obstacle.Cause.values()) {
            metrics.newGauge(UNUSABLE_BROKERS, () -> connector.obstacles().count(cause), tags(cause));
        }
    }

    private static Map<String, String> tags(Obstacle.Cause cause) {
        return Map.of("cause", cause.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void start(Consumer<LinkEvent> newListener) {
        listener = event -> {
            denials.inspect(event);
            newListener.accept(event);
        };
    }

    @Override
    public void nodesObserved(Collection<BrokerRegistration> nodes, boolean mayBecomeController) {
        Set<Integer> ids = nodes.stream().map(BrokerRegistration::id).collect(Collectors.toSet());
        connector.obstacles().retain(ids);
        denials.retain(ids);
        if (mayBecomeController) {
            transport.prepare(nodes);
        }
    }

    @Override
    public void setSuspectedBrokers(Term term, Collection<BrokerRegistration> brokers) {
        suspected = List.copyOf(brokers);
    }

    @Override
    public void setLiveBrokers(Term term, Collection<BrokerRegistration> live) {
        if (context == null) {
            context = new TermContext(term, settings, listener);
        }
        Map<Integer, BrokerRegistration> wanted = new HashMap<>();
        settings.unregistered().ifPresent(controller -> wanted.put(controller.id(), controller));
        live.forEach(broker -> wanted.put(broker.id(), broker));
        Set<Integer> awaited = Set.copyOf(wanted.keySet());
        suspected.forEach(broker -> wanted.putIfAbsent(broker.id(), broker));
        Set<Integer> known = new HashSet<>(channels.keySet());
        known.stream()
                .filter(id -> !isSame(channels.get(id).broker(), wanted.get(id)))
                .forEach(this::drop);
        for (BrokerRegistration broker : wanted.values()) {
            BrokerChannel channel = channels.get(broker.id());
            if (channel == null) {
                open(term, broker);
            } else if (!channel.broker().equals(broker)) {
                channel.registered(broker, reachableAt(term, broker));
            }
            channels.get(broker.id()).setSuspected(!awaited.contains(broker.id()));
        }
        hasBrokers |= !live.isEmpty();
    }

    /**
     * Connects to this node's own broker and disconnects, since the first connection of a JVM is by far its slowest.
     * Any thread.
     */
    public void warmUp(BrokerRegistration self) {
        BrokerTransport.EventLoop loop = transport.nextLoop();
        CompletableFuture<Void> done = new CompletableFuture<>();
        BrokerConnection.Listener untilReady = new BrokerConnection.Listener() {
            @Override
            public void ready() {
                done.complete(null);
            }

            @Override
            public void closed(String reason) {
                done.complete(null);
            }
        };
        endpoint(self)
                .ifPresent(at -> loop.execute(() -> {
                    var _ = done.thenRun(loop.connect(self.id(), at, untilReady)::close);
                }));
    }

    /** Whether both are the same registration, even if its content has changed. */
    private static boolean isSame(BrokerRegistration known, BrokerRegistration wanted) {
        return wanted != null && known.epoch() == wanted.epoch();
    }

    private void open(Term term, BrokerRegistration broker) {
        BrokerChannel channel = new BrokerChannel(
                broker,
                settings,
                transport.loopFor(broker.id()),
                context,
                new ChannelMetrics(metrics, broker.id()),
                connector,
                this::led,
                this::served);
        channels.put(broker.id(), channel);
        boolean isBroker = settings.unregistered().filter(broker::equals).isEmpty();

        channel.open(reachableAt(term, broker), (hasBrokers || isSettled) && isBroker);
    }

    @Override
    public boolean hasUsableListener(BrokerRegistration broker) {
        return endpoint(broker).isPresent();
    }

    @Override
    public CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        return transport.survey(broker);
    }

    @Override
    public CompletableFuture<BrokerDisks> disks(BrokerRegistration broker, Optional<List<PartitionId>> partitions) {
        return endpoint(broker)
                .map(at -> diskQueries.query(broker.id(), at, partitions).whenComplete((disks, failure) -> {
                    if (failure != null) {
                        denials.diskQueryFailed(broker.id(), failure);
                    }
                }))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new IOException("broker " + broker.id() + " has no usable listener")));
    }

    @Override
    public Optional<String> principal() {
        return connector.principal();
    }

    @Override
    public Set<Integer> refusingBrokers() {
        return connector.obstacles().current().entrySet().stream()
                .filter(each -> each.getValue().cause() != Obstacle.Cause.UNREACHABLE)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isConnected(int brokerId) {
        BrokerChannel channel = channels.get(brokerId);
        return channel != null && channel.isReady();
    }

    @Override
    public Set<Integer> unreachedBrokers() {
        return channels.values().stream()
                .filter(channel -> !channel.isReady())
                .map(BrokerChannel::brokerId)
                .collect(Collectors.toSet());
    }

    private Optional<Endpoint> endpoint(BrokerRegistration broker) {
        return connector.endpoint(broker).filter(connector::canSendRequests);
    }

    private Optional<Endpoint> reachableAt(Term term, BrokerRegistration broker) {
        Optional<Endpoint> endpoint = endpoint(broker);
        if (endpoint.isEmpty()) {
            LOG.error(
                    "[{}] cannot send requests to broker {}: it has no listener {} with security protocol {}. Its listeners are {}",
                    term,
                    broker.id(),
                    connector.listenerName(),
                    connector.protocol(),
                    broker.endpoints());
        }
        return endpoint;
    }

    private void drop(int brokerId) {
        channels.remove(brokerId).close();
    }

    @Override
    public void announce(Term term, Announcements announcements) {
        if (context == null || !context.term().equals(term)) {
            return;
        }
        Set<Integer> addressed = new HashSet<>(announcements.leaderAndIsr().keySet());
        addressed.addAll(announcements.updateMetadata().keySet());
        addressed.addAll(announcements.stopReplicas().keySet());
        TermContext current = context;
        PartitionSet unserved = unserved(announcements);
        long deletions = current.deletedTopics().record(announcements);
        // Count the distribution itself as pending until every channel has its part, or AllAcknowledged could come too
        // early.
        current.add();
        synchronized (distributing) {
            addressed.stream()
                    .map(channels::get)
                    .filter(channel -> channel != null && isMeant(channel, announcements.image()))
                    .forEach(channel -> {
                        if (isSettled && announcements.complete().contains(channel.brokerId())) {
                            // The broker may have registered while the first decision was still being written.
                            channel.hasStarted();
                        }
                        channel.announce(announcements, unserved, deletions);
                    });
        }
        current.done(1);
        isSettled |= !announcements.complete().isEmpty();
    }

    /**
     * Whether the broker still has the registration that the decision was based on. A broker that has restarted since
     * may have lost replicas; the next decision sends it everything. If the decision saw the broker as suspected, a
     * channel that was never suspected must belong to a later registration.
     */
    private static boolean isMeant(BrokerChannel channel, ClusterImage decidedOn) {
        return decidedOn
                .broker(channel.brokerId())
                .map(known -> known.epoch() == channel.broker().epoch())
                .orElseGet(() -> channel.wasSuspected() || !decidedOn.isRegistered(channel.brokerId()));
    }

    @Override
    public boolean reportWhenCaughtUp(Term term, int brokerId, boolean checksStandby) {
        BrokerChannel channel = channels.get(brokerId);
        if (channel == null || !context.term().equals(term) || channel.isSuspected()) {
            return false;
        }
        channel.reportWhenCaughtUp(checksStandby);
        return true;
    }

    @Override
    public boolean mayAskLeader(BrokerRegistration broker) {
        BrokerChannel channel = channels.get(broker.id());
        return broker.tag().isPresent()
                && (channel == null || !isSame(channel.broker(), broker) || channel.mayKnowHandovers());
    }

    @Override
    public void askLeader(Term term, int brokerId, long questionId, HandoverQuestion question) {
        BrokerChannel channel = channels.get(brokerId);
        if (channel != null && context.term().equals(term)) {
            channel.askLeader(questionId, question);
        } else if (!question.successors().isEmpty()) {
            listener.accept(new LinkEvent.LeaderReported(term.epoch(), brokerId, questionId, Map.of()));
        }
    }

    @Override
    public void query(Term term, BrokerQuery query) {
        BrokerChannel channel = channels.get(query.brokerId());
        if (channel != null && context.term().equals(term) && channel.broker().epoch() == query.brokerEpoch()) {
            channel.query(query);
        }
    }

    /**
     * The new partitions of each topic whose leaders are all connected, so that their first LeaderAndIsr will soon be
     * acknowledged.
     */
    private PartitionSet unserved(Announcements announcements) {
        PartitionSet created = announcements.newReplicas().partitions();
        if (created.isEmpty() || !announcements.complete().isEmpty()) {
            return PartitionSet.EMPTY;
        }
        PartitionSet.Builder unserved = PartitionSet.builder();
        created.forEachTopic((topic, numbers) -> {
            boolean allConnected = numbers.stream()
                    .mapToObj(number -> channels.get(
                            announcements.state(new PartitionId(topic, number)).leader()))
                    .allMatch(leader -> leader != null && leader.isReady() && !leader.isSuspected());
            if (allConnected) {
                unserved.addAll(topic, numbers);
            }
        });
        return unserved.build();
    }

    /**
     * These new partitions have their leader, so the other leaders of their topics may get their metadata. Any thread.
     */
    private void led(PartitionSet partitions, ClusterImage image) {
        Map<Integer, PartitionSet.Builder> byLeader = new TreeMap<>();
        partitions.forEachTopic((topic, numbers) -> image.topic(topic).stream()
                .flatMapToInt(BrokerChannels::leadersOf)
                .forEach(leader -> byLeader.computeIfAbsent(leader, id -> PartitionSet.builder())
                        .addAll(topic, numbers)));
        synchronized (distributing) {
            byLeader.forEach((leader, led) ->
                    Optional.ofNullable(channels.get(leader)).ifPresent(channel -> channel.served(led.build())));
        }
    }

    private static IntStream leadersOf(TopicImage topic) {
        return IntStream.range(0, topic.partitionCount())
                .map(number -> topic.state(number).leader())
                .distinct();
    }

    /** The leaders of these new partitions serve them, so all other brokers may get their metadata. Any thread. */
    private void served(PartitionSet partitions) {
        // Wait until any announcement is distributed. A channel that got its part afterwards would miss this release
        // and keep waiting.
        synchronized (distributing) {
            channels.values().forEach(channel -> channel.served(partitions));
        }
    }

    /**
     * Runs the task on every thread that sends requests to brokers. No request is sent while the task blocks. Any
     * thread.
     */
    public void executeOnNetworkThreads(Runnable task) {
        transport.executeOnEveryLoop(task);
    }

    @Override
    public void endTerm() {
        List.copyOf(channels.keySet()).forEach(this::drop);
        connector.obstacles().forgetAuthorization();
        context = null;
        suspected = List.of();
        isSettled = false;
        hasBrokers = false;
    }

    @Override
    public void close() {
        endTerm();
        metrics.removeMetric(TOTAL_QUEUE_SIZE);
        for (Obstacle.Cause cause : Obstacle.Cause.values()) {
            metrics.removeMetric(UNUSABLE_BROKERS, tags(cause));
        }
        transport.close();
    }
}
