package io.regent.broker.network;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * A response with large records in segments, which become {@link SegmentRegion}s.
 *
 * @param paths of those segments, by the log's channel: a {@link Send} passes on only the channel
 */
record SendFromSegments(Send send, Map<FileChannel, Path> paths) implements Send {
    @Override
    public boolean completed() {
        return send.completed();
    }

    @Override
    public long writeTo(TransferableChannel channel) throws IOException {
        return send.writeTo(channel);
    }

    @Override
    public long size() {
        return send.size();
    }
}
