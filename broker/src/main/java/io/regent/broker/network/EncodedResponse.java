package io.regent.broker.network;

import io.regent.broker.network.login.SecuritySettings;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.BaseRecords;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * A response as it is sent. The thread that has the response encodes it: that keeps the work off the event loop, and frees the
 * response's objects, which take several times its bytes.
 *
 * @param heldBytes about how much memory it takes while the peer does not read; records in files take none
 */
record EncodedResponse(Send send, Map<Errors, Integer> errorCounts, long heldBytes) {
    /** The objects that stand for one partition's records in a file: the slice, its send, and that of the bytes before it. */
    private static final int SLICE_BYTES = 300;

    static EncodedResponse of(RequestContext request, AbstractResponse response) {
        Send send = request.buildResponseSend(response);
        return response instanceof FetchResponse fetched
                ? ofFetch(send, fetched, !SecuritySettings.hasTls(request.securityProtocol))
                : new EncodedResponse(send, response.errorCounts(), send.size() + ResponseWriter.CHUNK_BYTES);
    }

    /** @param zeroCopy false for TLS, which must read the records, a chunk at a time */
    private static EncodedResponse ofFetch(Send send, FetchResponse response, boolean zeroCopy) {
        Map<FileChannel, Path> paths = new HashMap<>();
        long heapBytes = send.size();
        long copiedBytes = send.size();
        for (FetchResponseData.FetchableTopicResponse topic : response.data().responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                BaseRecords records = partition.records();
                if (records != null && !(records instanceof MemoryRecords)) {
                    heapBytes += SLICE_BYTES - records.sizeInBytes();
                }
                if (zeroCopy
                        && records instanceof FileRecords file
                        && file.sizeInBytes() >= ResponseWriter.ZERO_COPY_FROM_BYTES) {
                    paths.put(file.channel(), file.file().toPath());
                    copiedBytes -= file.sizeInBytes();
                }
            }
        }
        return new EncodedResponse(
                paths.isEmpty() ? send : new SendFromSegments(send, paths),
                response.errorCounts(),
                heapBytes + Math.min(copiedBytes, ResponseWriter.CHUNK_BYTES));
    }
}
