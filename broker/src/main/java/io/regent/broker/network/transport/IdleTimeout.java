package io.regent.broker.network.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/**
 * Fires an {@link IdleStateEvent} when no byte has moved for {@code connections.max.idle.ms}; never if that is not
 * positive. A peer that stops reading in the middle of a response is noticed within twice that time.
 */
public final class IdleTimeout extends IdleStateHandler {
    public IdleTimeout(long maxIdleMs) {
        super(true, 0, 0, maxIdleMs, TimeUnit.MILLISECONDS);
    }

    /** Netty takes progress within a write into account only from its second event on. */
    @Override
    protected void channelIdle(ChannelHandlerContext ctx, IdleStateEvent event) {
        ChannelOutboundBuffer unsent = ctx.channel().unsafe().outboundBuffer();
        if (!event.isFirst() || unsent == null || unsent.isEmpty()) {
            ctx.fireUserEventTriggered(event);
        }
    }
}
