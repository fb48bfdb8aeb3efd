package io.regent.broker.txn;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;

/** Sends markers to the leaders of partitions. */
@FunctionalInterface
public interface MarkerSender {
    /**
     * Sends WriteTxnMarkers. Cancelling the returned future withdraws the request, unless the broker is handling it
     * already.
     *
     * @return the error of each partition, by producer id. The future fails when there is no response; the markers may
     *     have been written then
     */
    CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> send(int broker, List<TxnMarkerEntry> markers);
}
