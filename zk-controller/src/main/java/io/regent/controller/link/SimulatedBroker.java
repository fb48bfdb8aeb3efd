package io.regent.controller.link;

import io.netty.buffer.ByteBufAllocator;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.RequestFrame;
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
 * A broker that does not exist: requests to it are encoded as for a real one, but no connection sends them, and it
 * responds that all is done, or was known already. Used by one thread, in a {@link SimulatedTakeover}.
 */
final class SimulatedBroker {

    private static final RequestSource.Versions LATEST = (key, lowest) -> Optional.of(key.latestVersion());

    /** A broker's error code for a state that it already has. */
    private static final short KNOWN = Errors.STALE_CONTROLLER_EPOCH.code();

    private final BrokerRegistration broker;
    private final RequestSource requests;
    private final Outbox outbox;
    private final ControlResponseHandler handler;

    SimulatedBroker(BrokerRegistration broker, TermContext context, int maxRequestBytes) {
        this.broker = broker;
        this.outbox = new Outbox(broker.id(), maxRequestBytes);
        this.requests = new RequestSource(broker, context, outbox);
        this.handler = new ControlResponseHandler(context.term(), broker, context);
    }

    BrokerRegistration registration() {
        return broker;
    }

    /** Sends the broker its part of the announcements, and passes each request to {@code onRequest}. */
    void send(Announcements announcements, Consumer<Body> onRequest) {
        outbox.add(announcements);
        for (var next = requests.next(LATEST, false); next.isPresent(); next = requests.next(LATEST, false)) {
            Body body = next.get().body();
            Outbox.Batch batch = next.get().batch();
            send(body, onRequest);
            // No replica is stopped in a simulated takeover.
            ApiMessage response = batch instanceof Outbox.Batch.LeaderAndIsr states
                    ? accepted(states)
                    : new UpdateMetadataResponseData();
            response(batch, body.key(), response, body.version());
        }
    }

    private static void send(Body body, Consumer<Body> onRequest) {
        onRequest.accept(body);
        RequestFrame frame = new RequestFrame(new RequestHeader(body.key(), body.version(), "simulated", 0), body);
        while (!frame.isEndOfInput()) {
            frame.readChunk(ByteBufAllocator.DEFAULT).release();
        }
    }

    private void response(Outbox.Batch batch, ApiKeys key, ApiMessage response, short version) {
        ByteBuffer bytes = MessageUtil.toByteBuffer(response, version);
        BrokerResponse read = BrokerResponse.of(key, version, bytes);
        if (read.controlError() == Errors.NONE) {
            handler.take(batch, read);
        }
    }

    private static LeaderAndIsrResponseData accepted(Outbox.Batch.LeaderAndIsr batch) {
        LeaderAndIsrResponseData response = new LeaderAndIsrResponseData();
        int known = 0;
        for (TopicStates topic : batch.topics()) {
            List<LeaderAndIsrPartitionError> partitions = new ArrayList<>(topic.size());
            for (int number = topic.next(0); number >= 0; number = topic.next(number + 1)) {
                partitions.add(new LeaderAndIsrPartitionError()
                        .setPartitionIndex(number)
                        .setErrorCode(known++ % SimulatedTakeover.RARE == 0 ? KNOWN : Errors.NONE.code()));
            }
            response.topics()
                    .add(new LeaderAndIsrTopicError()
                            .setTopicId(ControlRequestBuilder.topicId(topic))
                            .setPartitionErrors(partitions));
        }
        return response;
    }
}
