package io.regent.admin.connect;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/**
 * Two brokers that take turns as the coordinator of all ids. There is one group and one transactional id, both named
 * "billing". Thread-safe.
 */
final class FakeCoordinators implements AutoCloseable {
    private static final String ID = "billing";

    private final List<FakeBroker> brokers;
    private final Multiset<ApiKeys> requests = HashMultiset.create();
    private final Multiset<FakeBroker> lists = HashMultiset.create();
    private int moves;
    private Gap gap = Gap.RESIGNED;
    private int listsInGap;
    private boolean areTopicsHidden;
    private boolean isUnloadedLate;

    /** The states of a move in which no broker is the coordinator. */
    enum Gap {
        /** The leader has resigned, but all metadata still names it. */
        RESIGNED,
        /** The new leader serves its log, but has neither started its coordinator nor received the metadata. */
        ELECTED
    }

    FakeCoordinators() throws IOException {
        brokers = List.of(new FakeBroker(1, this::respond), new FakeBroker(2, this::respond));
    }

    /** Connects to the broker that is not the first coordinator. */
    ClusterClient connect(Duration timeout) {
        return brokers.getLast().connect(timeout);
    }

    /** In so many rounds of lists, the new coordinator responds just before a move, and the old one just after it. */
    synchronized void moveDuringLists(int rounds) {
        moves = rounds;
    }

    /** The gap lasts for so many rounds of lists, and ends when the next round begins. */
    synchronized void stayIn(Gap gap, int rounds) {
        this.gap = gap;
        listsInGap = rounds;
    }

    /** The other broker lists the id too, as Kafka's former coordinator does for a moment. */
    synchronized void unloadLate() {
        isUnloadedLate = true;
    }

    synchronized void hideTopics() {
        areTopicsHidden = true;
    }

    synchronized int count(ApiKeys request) {
        return requests.count(request);
    }

    private synchronized ApiMessage respond(FakeBroker broker, AbstractRequest request) {
        requests.add(request.apiKey());
        return switch (request.apiKey()) {
            case API_VERSIONS -> FakeBroker.versions();
            case METADATA -> metadata(broker, (MetadataRequest) request);
            case LIST_GROUPS ->
                new ListGroupsResponseData()
                        .setGroups(listsId(broker) ? List.of(new ListedGroup().setGroupId(ID)) : List.of());
            case LIST_TRANSACTIONS ->
                new ListTransactionsResponseData()
                        .setTransactionStates(
                                listsId(broker) ? List.of(new TransactionState().setTransactionalId(ID)) : List.of());
            case DESCRIBE_GROUPS -> describe(broker, (DescribeGroupsRequest) request);
            case OFFSET_FETCH ->
                new OffsetFetchResponseData().setGroups(List.of(new OffsetFetchResponseGroup().setGroupId(ID)));
            case LIST_OFFSETS ->
                (broker == leader() || isUnloadedLate) && !isIn(Gap.RESIGNED)
                        ? new ListOffsetsResponseData()
                        : refusal(request, Errors.NOT_LEADER_OR_FOLLOWER);
            case DESCRIBE_ACLS -> refusal(request, Errors.SECURITY_DISABLED);
            default -> throw new UnsupportedOperationException(request.apiKey().name);
        };
    }

    private boolean listsId(FakeBroker broker) {
        lists.add(broker);
        return (broker == leader() || isUnloadedLate) && lists.count(broker) > Math.max(moves, listsInGap);
    }

    /** A move is complete when the old coordinator has sent its list. */
    private int epoch() {
        int epoch = 0;
        while (epoch < moves && lists.count(brokers.get(epoch % 2)) > epoch) {
            epoch++;
        }
        return epoch;
    }

    private FakeBroker leader() {
        return brokers.get(epoch() % 2);
    }

    private boolean isIn(Gap state) {
        return gap == state && listsInGap > 0 && lists.count(leader()) <= listsInGap;
    }

    private DescribeGroupsResponseData describe(FakeBroker broker, DescribeGroupsRequest request) {
        Errors error = broker == leader() ? Errors.NONE : Errors.NOT_COORDINATOR;
        return new DescribeGroupsResponseData()
                .setGroups(request.data().groups().stream()
                        .map(id -> new DescribedGroup()
                                .setGroupId(id)
                                .setGroupState(id.equals(ID) ? "Empty" : "Dead")
                                .setErrorCode(error.code()))
                        .toList());
    }

    private MetadataResponseData metadata(FakeBroker broker, MetadataRequest request) {
        var metadata = new MetadataResponseData().setClusterId("one");
        brokers.forEach(each -> metadata.brokers().add(each.node()));
        FakeBroker named = broker == leader() && isIn(Gap.ELECTED) ? brokers.getLast() : leader();
        var partition = new MetadataResponsePartition().setLeaderId(named.id()).setLeaderEpoch(epoch());
        // The id belongs to the last partition. Commands ask the other broker only if it leads a partition too.
        var other = new MetadataResponsePartition().setLeaderId(3 - named.id());
        for (String name : request.isAllTopics() ? List.<String>of() : request.topics()) {
            var topic = new MetadataResponseTopic().setName(name);
            metadata.topics()
                    .add(
                            areTopicsHidden
                                    ? topic.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                    : topic.setPartitions(
                                            isUnloadedLate
                                                    ? List.of(other, partition.setPartitionIndex(1))
                                                    : List.of(partition)));
        }
        return metadata;
    }

    private static ApiMessage refusal(AbstractRequest request, Errors error) {
        return request.getErrorResponse(error.exception()).data();
    }

    @Override
    public void close() throws IOException {
        for (FakeBroker broker : brokers) {
            broker.close();
        }
    }
}
