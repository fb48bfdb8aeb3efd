package io.regent.controller.link;

import io.netty.buffer.ByteBufAllocator;
import io.regent.controller.decision.Announcements;
import io.regent.controller.transport.Body;
import io.regent.controller.transport.BrokerResponse;
import io.regent.controller.transport.RequestFrame;
import io.regent.metadata.BrokerRegistration;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.LeaderAndIsrResponseData;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrPartitionError;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrTopicError;
import org.apache.kafka.common.message.UpdateMetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A broker that does not exist: requests to it are encoded as for a real one, but no connection sends them, and it answers that all
 * is done, or was known already. Used by one thread, in a {@link SimulatedTakeover}.
 */
final class SimulatedBroker {

    private static final RequestSource.Versions LATEST = (key, lowest) -> Optional.of(key.latestVersion());

    /** A broker's answer to a state that it has already. */
    private static final short KNOWN = Errors.STALE_CONTROLLER_EPOCH.code();

    private final BrokerRegistration broker;
    private final RequestSource requests;
    private final Outbox outbox;
    private final ControlResponseHandler answers;

    SimulatedBroker(BrokerRegistration broker, TermContext unanswered, int maxRequestBytes) {
        this.broker = broker;
        this.outbox = new Outbox(broker.id(), maxRequestBytes);
        this.requests = new RequestSource(broker, unanswered, outbox);
        this.answers = new ControlResponseHandler(unanswered.term(), broker, unanswered);
    }

    BrokerRegistration registration() {
        return broker;
    }

    /** Sends it its part of the announcements, and hands each request that this takes to the witness. */
    void send(Announcements announcements, Consumer<Body> witness) {
        outbox.add(announcements);
        for (var next = requests.next(LATEST, false); next.isPresent(); next = requests.next(LATEST, false)) {
            Body body = next.get().body();
            Outbox.Batch batch = next.get().batch();
            send(body, witness);
            // No replica is stopped in a simulated takeover.
            ApiMessage answer = batch instanceof Outbox.Batch.LeaderAndIsr states
                    ? accepted(states)
                    : new UpdateMetadataResponseData();
            answer(batch, body.key(), answer, body.version());
        }
    }

    private static void send(Body body, Consumer<Body> witness) {
        witness.accept(body);
        RequestFrame frame = new RequestFrame(new RequestHeader(body.key(), body.version(), "simulated", 0), body);
        while (!frame.isEndOfInput()) {
            frame.readChunk(ByteBufAllocator.DEFAULT).release();
        }
    }

    private void answer(Outbox.Batch batch, ApiKeys key, ApiMessage answer, short version) {
        ByteBuffer bytes = MessageUtil.toByteBuffer(answer, version);
        answers.take(batch, BrokerResponse.of(key, version, bytes));
    }

    private static LeaderAndIsrResponseData accepted(Outbox.Batch.LeaderAndIsr batch) {
        LeaderAndIsrResponseData answer = new LeaderAndIsrResponseData();
        int known = 0;
        for (TopicStates topic : batch.topics()) {
            List<LeaderAndIsrPartitionError> partitions = new ArrayList<>(topic.size());
            for (int number = topic.next(0); number >= 0; number = topic.next(number + 1)) {
                partitions.add(new LeaderAndIsrPartitionError()
                        .setPartitionIndex(number)
                        .setErrorCode(known++ % SimulatedTakeover.RARE == 0 ? KNOWN : Errors.NONE.code()));
            }
            answer.topics()
                    .add(new LeaderAndIsrTopicError()
                            .setTopicId(ControlRequestBuilder.topicId(topic))
                            .setPartitionErrors(partitions));
        }
        return answer;
    }
}
