package io.regent.controller.sim;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A TCP connection from a failure detector to a node, which responds to each request. As with a real kernel, a paused
 * process still accepts connections, a dead one refuses them, and lost packets are repeated at growing intervals.
 */
final class SimSocket implements SimNetwork.Connection {
    private static final long SYN_REPEAT_MS = 1_000;
    private static final long FIRST_REPEAT_MS = 200;
    private static final long LONGEST_REPEAT_MS = 12_800;

    /** How often a request that waits for the node's start is looked at. */
    private static final long STARTING_MS = 50;

    private final SimNetwork network;
    private final SimClock clock;
    private final SimNode from;
    private final SimNode to;
    private final SimProcess process;
    private final LongConsumer onResponse;
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected void handleOutboundMessage(Object request) {
            ReferenceCountUtil.release(request);
            long sentMs = clock.nowMs();
            transmit(() -> network.losesRequests(from, to), FIRST_REPEAT_MS, () -> peer.run(() -> respond(sentMs)));
        }
    };
    private final ChannelPromise connected = channel.newPromise();
    private SimProcess peer;

    /** @param onResponse receives the time at which the request was sent, before the detector reads the response */
    SimSocket(SimNetwork network, SimNode from, SimNode to, LongConsumer onResponse) {
        this.network = network;
        this.clock = network.clock();
        this.from = from;
        this.to = to;
        this.process = from.process();
        this.onResponse = onResponse;
    }

    ChannelFuture connect(long timeoutMs, ChannelHandler handler) {
        channel.pipeline().addLast(handler);
        transmit(this::isDropped, SYN_REPEAT_MS, this::acceptOrRefuse);
        process.after(timeoutMs, () -> fail(ConnectTimeoutException::new));
        return connected;
    }

    private boolean isDropped() {
        return !network.refuses(from, to) && (to.isHostDown() || network.isCut(from, to));
    }

    private void acceptOrRefuse() {
        if (network.reaches(from, to.id())) {
            peer = to.process();
            peer.onDeath(() -> transmit(this::losesResponses, FIRST_REPEAT_MS, () -> breakOff(false)));
            network.opened(from, to, this);
            process.run(connected::trySuccess);
        } else {
            process.run(() -> fail(ConnectException::new));
        }
    }

    private void fail(Supplier<IOException> cause) {
        if (!connected.isDone() && connected.tryFailure(cause.get())) {
            close();
        }
    }

    private void respond(long sentMs) {
        if (isClosed()) {
            return;
        }
        if (!to.responds() || to.isBusyStarting()) {
            peer.after(STARTING_MS, () -> respond(sentMs));
            return;
        }
        transmit(this::losesResponses, FIRST_REPEAT_MS, () -> process.run(() -> read(sentMs)));
    }

    private void read(long sentMs) {
        if (!isClosed()) {
            onResponse.accept(sentMs);
            channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[Integer.BYTES]));
        }
    }

    private boolean losesResponses() {
        return to.isHostDown() || network.losesResponses(from, to);
    }

    private void transmit(BooleanSupplier isLost, long repeatMs, Runnable arrival) {
        clock.after(clock.delayMs(), () -> {
            if (isClosed()) {
                return;
            }
            if (isLost.getAsBoolean() || network.losesPacket()) {
                clock.after(repeatMs, () -> transmit(isLost, Math.min(2 * repeatMs, LONGEST_REPEAT_MS), arrival));
            } else {
                arrival.run();
            }
        });
    }

    @Override
    public void breakOff(boolean requestsArrive) {
        process.after(clock.delayMs(), this::close);
    }

    private void close() {
        var _ = channel.close();
    }

    @Override
    public boolean isClosed() {
        return process.isDead() || !channel.isOpen();
    }
}
