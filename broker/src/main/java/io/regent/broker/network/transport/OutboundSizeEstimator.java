package io.regent.broker.network.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;

/**
 * Counts file regions by their length towards Netty's high-water mark of unsent bytes.
 *
 * <p>Stateless. Netty's default counts them as 0, since they take no memory. Counting them keeps the broker from
 * building further responses for a peer that has not read the last one.
 */
public final class OutboundSizeEstimator implements MessageSizeEstimator, MessageSizeEstimator.Handle {
    public static final OutboundSizeEstimator ESTIMATOR = new OutboundSizeEstimator();

    private OutboundSizeEstimator() {}

    @Override
    public Handle newHandle() {
        return this;
    }

    @Override
    public int size(Object message) {
        if (message instanceof ByteBuf buffer) {
            return buffer.readableBytes();
        }
        if (message instanceof FileRegion region) {
            return (int) Math.min(Integer.MAX_VALUE, region.count());
        }
        return 0;
    }
}
