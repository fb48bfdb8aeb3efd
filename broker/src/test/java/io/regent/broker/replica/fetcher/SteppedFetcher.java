package io.regent.broker.replica.fetcher;

import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.SpareSenders;
import io.regent.broker.log.TestSegment;
import io.regent.broker.replica.OffsetTags;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionReader;
import io.regent.broker.replica.control.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.LogReadInfo;

/**
 * Replicates one partition in one leader epoch, a fetch at a time on the test's thread. It reads the leader's replica
 * directly and records no progress there, so the test decides on the ISR and the high watermark.
 */
public final class SteppedFetcher implements AutoCloseable {
    private final Partition follower;
    private final PartitionContext context;
    private final LeaderEndpoint endpoint;
    private final PartitionReplication replication;
    private FetchState state;

    /** Creates a fetcher that sends its ListOffsets requests to the given node. */
    public SteppedFetcher(Partition follower, PartitionContext context, Node leader, boolean isInIsr) {
        this.follower = follower;
        this.context = context;
        Supplier<BlockingSender> senders = () -> new BlockingSender("test", TestBroker.OUTGOING, 60_000, Time.SYSTEM);
        endpoint = new LeaderEndpoint(
                leader,
                senders.get(),
                new SpareSenders(0, List::of, senders),
                context.settings(),
                context.brokerEpoch());
        replication = new PartitionReplication(endpoint, context, new ExponentialBackoff(10, 2, 1_000, 0));
        int epoch = follower.leaderEpoch();
        state = FetchState.of(
                new FetchTarget(Optional.empty(), leader.id(), epoch, follower.topicId(), isInIsr), epoch + 1L);
    }

    /** Fetches once, and returns whether the follower's log has continued the leader's, without a truncation. */
    public boolean fetch(Partition leader, int maxBytes) {
        if (!state.isStarted()) {
            state = replication.begin(follower, state, replication.leaderStarts(Map.of(follower, state)));
        }
        long offset = state.offset();
        FetchResponseData.PartitionData response = respond(leader, maxBytes);
        state = replication.apply(follower, state, response);
        return response.errorCode() == Errors.NONE.code()
                && !FetchResponse.isDivergingEpoch(response)
                && state.failures() == 0
                && state.offset() >= offset;
    }

    private FetchResponseData.PartitionData respond(Partition leader, int maxBytes) {
        var params = new FetchParams(
                ApiKeys.FETCH.latestVersion(),
                context.brokerId(),
                -1,
                0,
                1,
                maxBytes,
                FetchIsolation.LOG_END,
                Optional.empty());
        var wanted = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID,
                state.offset(),
                0,
                maxBytes,
                Optional.of(state.leaderEpoch()),
                state.lastFetchedEpoch());
        var response = new FetchResponseData.PartitionData();
        try {
            LogReadInfo read =
                    new PartitionReader(leader).read(params, wanted, new PartitionReader.Limits(maxBytes, true));
            read.divergingEpoch.ifPresent(response::setDivergingEpoch);
            OffsetTags.REMOVED_BELOW.addTo(
                    response, leader.log().orElseThrow().tombstones().removedBelow());
            return response.setRecords(inMemory(read.fetchedData.records))
                    .setHighWatermark(read.highWatermark)
                    .setLogStartOffset(read.logStartOffset);
        } catch (OffsetOutOfRangeException | KafkaStorageException e) {
            return new FetchResponseData.PartitionData()
                    .setErrorCode(Errors.forException(e).code());
        }
    }

    /** Returns the bytes that a response with these records would carry. */
    public static MemoryRecords inMemory(Records records) {
        if (records instanceof MemoryRecords already) {
            return already;
        }
        try {
            return MemoryRecords.readableRecords(TestSegment.bytesInFile(records));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
