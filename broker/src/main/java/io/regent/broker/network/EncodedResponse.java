package io.regent.broker.network;

import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.LazyDownConversionRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * A response as it is sent. The thread that answers encodes it: that keeps the work off the event loop, and frees the response's
 * objects, which take several times its bytes.
 *
 * @param heldBytes about how much memory it takes while the peer does not read; records in files take none
 */
record EncodedResponse(Send send, Map<Errors, Integer> errorCounts, long heldBytes) {
    /** Records for old clients are converted as they leave, about this much at a time. */
    private static final int CONVERTED_AT_A_TIME_BYTES = 128 * 1024;

    static EncodedResponse of(RequestContext request, AbstractResponse response) {
        Send send = request.buildResponseSend(response);
        long inFiles = response instanceof FetchResponse fetched ? bytesInFiles(fetched) : 0;
        long outboundBuffer = inFiles > 0 ? 0 : ResponseWriter.CHUNK_BYTES;
        return new EncodedResponse(send, response.errorCounts(), send.size() - inFiles + outboundBuffer);
    }

    private static long bytesInFiles(FetchResponse response) {
        long bytes = 0;
        long toConvert = 0;
        for (FetchResponseData.FetchableTopicResponse topic : response.data().responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                if (partition.records() instanceof FileRecords file) {
                    bytes += file.sizeInBytes();
                } else if (partition.records() instanceof LazyDownConversionRecords converted) {
                    toConvert += converted.sizeInBytes();
                }
            }
        }
        return bytes + Math.max(0, toConvert - CONVERTED_AT_A_TIME_BYTES);
    }
}
