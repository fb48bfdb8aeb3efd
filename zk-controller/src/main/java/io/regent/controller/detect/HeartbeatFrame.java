package io.regent.controller.detect;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Encodes a heartbeat, which is an ApiVersions request in its oldest version, and detects responses to it. Any Kafka
 * broker responds to it without authentication. The content of the response is ignored.
 */
final class HeartbeatFrame {

    /** Identifies the heartbeats in a broker's logs and quotas. */
    private static final String CLIENT_ID = "regent-heartbeat";

    private static final int LENGTH_BYTES = 4;

    /** A response lists some sixty requests in 400 bytes. */
    private static final int MAX_RESPONSE_BYTES = 65_536;

    private HeartbeatFrame() {}

    /**
     * Encoded with the first heartbeat, not earlier: Kafka's classes take long to load, which would delay the first
     * connections.
     */
    private static final class EncodedRequest {
        /** Sockets take only direct memory without a copy. */
        private static final ByteBuf BYTES = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(encode()));
    }

    private static ByteBuffer encode() {
        short oldest = ApiKeys.API_VERSIONS.oldestVersion();
        // At most one request is in flight, so the correlation id may always be the same.
        RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, oldest, CLIENT_ID, 0);
        ByteBuffer request = new ApiVersionsRequest.Builder().build(oldest).serializeWithHeader(header);
        ByteBuffer framed = ByteBuffer.allocateDirect(LENGTH_BYTES + request.remaining());
        framed.putInt(request.remaining()).put(request);
        return framed.flip();
    }

    static ByteBuf request() {
        return EncodedRequest.BYTES.duplicate();
    }

    /** Calls {@code onResponse} for every complete response. */
    static void onResponse(ChannelPipeline pipeline, Runnable onResponse) {
        pipeline.addLast(new LengthFieldBasedFrameDecoder(MAX_RESPONSE_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                .addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf response) {
                        onResponse.run();
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                        var _ = ctx.close();
                    }
                });
    }
}
