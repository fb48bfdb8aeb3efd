package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import java.util.OptionalInt;

/**
 * Gives each broker that requests one a block of producer ids of its own (KIP-730). Pure.
 *
 * <p>A block counts as given when {@code /latest_producer_id_block} holds it, which is written from the version that
 * was known: if another controller writes it meanwhile, the term ends, and no two brokers share a block. A lost
 * response wastes a block, which is harmless. Ids that were given out are not given out again where the znode vanishes
 * or falls back.
 *
 * @param unregistered the active controller if it is a controller-only node; it needs producer ids for its own clients
 */
public record ProducerIdBlocks(Term term, OptionalInt unregistered) {

    /** How many ids a broker gets at a time, as in Kafka. */
    static final int BLOCK_SIZE = 1_000;

    /** A broker requested a block. */
    public Decision requested(ClusterImage now, ControllerRequests.AllocateProducerIds request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Outcome outcome = check(now, request);
        if (!outcome.isOk()) {
            return builder.build(new ControllerResponse.ProducerIdsAllocated(outcome, ProducerIdBlock.NONE));
        }
        long first = now.producerIdFloor();
        ProducerIdBlock block = new ProducerIdBlock(request.brokerId(), first, first + BLOCK_SIZE - 1);
        builder.edit().setProducerIds(now.producerIds().next(block));
        return builder.build(new ControllerResponse.ProducerIdsAllocated(Outcome.OK, block));
    }

    private Outcome check(ClusterImage now, ControllerRequests.AllocateProducerIds request) {
        // Clients may still reach a suspected broker, and an idempotent producer cannot write without an id.
        var broker = now.registration(request.brokerId());
        boolean isThisController = broker.isEmpty() && unregistered.equals(OptionalInt.of(request.brokerId()));
        if (broker.isEmpty() && !isThisController) {
            return Outcome.refused(
                    ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker " + request.brokerId() + " is not registered.");
        }
        if (!isThisController && broker.get().epoch() != request.brokerEpoch()) {
            return Outcome.refused(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "Broker " + request.brokerId() + " is registered with epoch "
                            + broker.get().epoch() + ", not " + request.brokerEpoch() + ".");
        }
        if (now.producerIds().isUnreadable()) {
            return Outcome.refused(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    ProducerIdBlockZnode.PATH
                            + " cannot be parsed. No producer ids are allocated until it is repaired.");
        }
        return now.producerIdFloor() <= Long.MAX_VALUE - BLOCK_SIZE + 1
                ? Outcome.OK
                : Outcome.refused(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "All producer ids below " + now.producerIdFloor() + " are exhausted.");
    }

    /**
     * The znode was read: another client may have written, repaired or deleted it. The read may predate this term's own
     * write; if that write created the znode, it seems missing until it is read again.
     */
    public Decision observed(ClusterImage now, Event.ProducerIdsObserved event) {
        boolean isNews = !event.last().exists()
                || event.last().version() > now.producerIds().version();
        return new DecisionBuilder(
                        isNews ? now.edit().setProducerIds(event.last()).image() : now, term)
                .build();
    }
}
