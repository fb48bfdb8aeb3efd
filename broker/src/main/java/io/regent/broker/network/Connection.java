package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection: reads requests, hands them to the dispatcher in order, and writes the responses in that order.
 *
 * <p>All state is confined to the channel's event loop; {@link #onEventLoop}, {@link #handlerReturned}, {@link #resume}
 * and {@link #drop} may be called from any thread. Reading stops while too many requests are in flight, and serializing
 * responses stops while the peer does not read, so no client can make the broker buffer without bound.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails closes the channel, which channelInactive sees.
final class Connection extends ChannelInboundHandlerAdapter implements SlowTransfers.Holder, RequestMemory.Waiter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** A read costs the same for one byte as for thousands, so the kernel collects those of a trickling frame this long. */
    private static final int TRICKLE_PAUSE_MS = 250;

    /** A client whose unfinished request is dropped would send it again at once. A third of clients' request timeout. */
    private static final int HOLD_DROPPED_MS = 10_000;

    private final long openedNs = System.nanoTime();
    private final RequestDecoder decoder;
    private final Dispatchers dispatchers;
    private final RequestMetrics metrics;
    private final SlowTransfers transfers;
    private final TrafficLimits limits;
    private final FrameAssembler assembler;
    private final ExchangeQueue exchanges = new ExchangeQueue();
    /** Buffers that arrived before reading stopped: one, rarely two. */
    private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>(2);

    private ChannelHandlerContext context;
    private ResponseWriter responseWriter;
    private boolean parked;
    private boolean waitingForMemory;
    private int throttles;
    private boolean closing;
    private String clientId = "";
    /** How many requests the peer is known to have sent in a row without waiting for a response. */
    private int sentAhead;

    private boolean transferCounted;
    private volatile TrafficClass traffic = TrafficClass.CLIENTS;
    private volatile int queuedResponses;
    private volatile long lastReadNs = System.nanoTime();

    Connection(
            RequestDecoder decoder,
            Dispatchers dispatchers,
            RequestMetrics metrics,
            SlowTransfers transfers,
            TrafficLimits limits,
            int maxFrameBytes) {
        this.decoder = decoder;
        this.dispatchers = dispatchers;
        this.metrics = metrics;
        this.transfers = transfers;
        this.limits = limits;
        this.assembler = new FrameAssembler(maxFrameBytes);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        this.context = added;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closing) {
            bytes.release();
            return;
        }
        lastReadNs = System.nanoTime();
        unread.addLast(bytes);
        decodeUnread();
        if (assembler.trickles()) {
            throttle(TRICKLE_PAUSE_MS);
        }
    }

    /** Decodes requests as far as the limits allow; reads from the socket again once all received bytes are decoded. */
    private void decodeUnread() {
        try {
            while (!unread.isEmpty() && canTakeRequest()) {
                ByteBuffer frame = assembler.next(unread.peekFirst());
                if (frame != null) {
                    receive(frame, unread.peekFirst());
                } else {
                    assembler.apiKey().ifPresent(key -> classify(key, assembler.announcedBytes()));
                }
                if (!unread.peekFirst().isReadable()) {
                    unread.removeFirst().release();
                }
            }
        } catch (InvalidReceiveException | InvalidRequestException e) {
            refuse(e.getMessage());
            return;
        }
        countTransfer();
        context.channel()
                .config()
                .setAutoRead(unread.isEmpty() && throttles == 0 && !exchanges.isFull() && !waitingForMemory);
        dispatchNext();
    }

    private boolean canTakeRequest() {
        return throttles == 0 && exchanges.acceptsNext() && hasMemory();
    }

    /** False while request memory is full and this connection already holds a large part; it is resumed later. */
    private boolean hasMemory() {
        RequestMemory memory = dispatchers.of(traffic).memory();
        long own = (long) exchanges.unhandledBytes() + assembler.bufferedBytes();
        if (!waitingForMemory && own >= RequestMemory.ALWAYS_ALLOWED_BYTES && memory.isFull()) {
            waitingForMemory = true;
            memory.await(this);
        }
        return !waitingForMemory;
    }

    @Override
    public void memoryAvailable() {
        laterOnEventLoop(() -> {
            waitingForMemory = false;
            if (!closing) {
                decodeUnread();
            }
        });
    }

    private void receive(ByteBuffer frame, ByteBuf behind) {
        int frameBytes = frame.remaining();
        RequestContext request = decoder.header(frame);
        clientId = request.clientId();
        sentAhead = behind.isReadable() && request.header.apiKey() != ApiKeys.PRODUCE
                ? Math.max(sentAhead + 1, FrameAssembler.framesIn(behind, TrafficClass.BULK_FROM_SENT_AHEAD))
                : 0;
        classify(request.header.apiKey(), frameBytes);
        RequestDispatcher dispatcher = dispatchers.of(traffic);
        exchanges.add(new Exchange(this, dispatcher, request, frameBytes, frame));
        dispatcher.memory().hold(frameBytes);
        transferEnded();
    }

    /** An unfinished frame is taken to have the client id of the one before it. */
    private void classify(ApiKeys key, int frameBytes) {
        traffic = TrafficClass.of(
                key, TrafficClass.isFromBroker(decoder.isPrivileged(), key, clientId), frameBytes, sentAhead);
    }

    /** Reports the memory that is held only because the peer has not sent the rest of a request, or not read a response. */
    private void countTransfer() {
        long bytes = assembler.bufferedBytes();
        if (exchanges.answeredHead() != null) {
            bytes += exchanges.answeredBytes()
                    + unread.stream().mapToLong(ByteBuf::capacity).sum();
        }
        if (bytes < SlowTransfers.COUNTED_FROM_BYTES || closing) {
            transferEnded();
        } else {
            transferCounted = true;
            transfers.hold(this, bytes);
        }
    }

    private void transferEnded() {
        if (transferCounted) {
            transferCounted = false;
            transfers.release(this);
        }
    }

    /** Hands the next request that may run to the dispatcher; returns whether it was queued there. */
    private boolean dispatchNext() {
        if (parked || closing || throttles > 0) {
            return false;
        }
        Exchange next = exchanges.nextToHandle();
        if (next == null) {
            return false;
        }
        parked = !next.dispatcher().submit(next);
        if (parked) {
            return false;
        }
        next.markDispatched();
        return true;
    }

    /**
     * Called when the dispatcher has room again. Deferred, since the call may come from within {@code submit}.
     *
     * @return false if the connection's thread has ended, so that another connection must get the room
     */
    boolean resume(RequestDispatcher dispatcher) {
        return laterOnEventLoop(() -> {
            parked = false;
            if (!dispatchNext() && !parked) {
                dispatcher.resumeOne();
            }
        });
    }

    /** Any thread may call it. */
    boolean isOpen() {
        return context.channel().isActive();
    }

    /** Responses that are ready and not written yet. Any thread may call it. */
    int queuedResponses() {
        return queuedResponses;
    }

    TrafficLimits limits() {
        return limits;
    }

    RequestDecoder decoder() {
        return decoder;
    }

    @Override
    public long openedNs() {
        return openedNs;
    }

    @Override
    public boolean isOfBroker() {
        return traffic == TrafficClass.BROKERS;
    }

    /** Any thread may call it. */
    long lastReadNs() {
        return lastReadNs;
    }

    /** Reads and handles no further request for this long; responses still go out. On the event loop only. */
    void throttle(int throttleMs) {
        if (throttleMs > 0 && !closing) {
            throttles++;
            context.channel().config().setAutoRead(false);
            context.executor().schedule(() -> run(this::throttleEnded), throttleMs, TimeUnit.MILLISECONDS);
        }
    }

    private void throttleEnded() {
        throttles--;
        if (throttles == 0 && !closing) {
            decodeUnread();
        }
    }

    /** The handler has returned; the response may still be to come. */
    void handlerReturned(Exchange exchange) {
        onEventLoop(() -> {
            if (!closing) {
                exchanges.handlerReturned(exchange);
                dispatchNext();
            }
        });
    }

    /** On the event loop only. */
    void answered(Exchange exchange) {
        exchange.markAnswered();
        if (!closing) {
            writeResponses();
            dispatchNext();
        }
    }

    /**
     * Writes responses in request order while the peer reads them; then decodes further requests if there is room
     * again.
     */
    private void writeResponses() {
        boolean wrote = false;
        List<Exchange> completed = new ArrayList<>(1);
        boolean wasFull = !exchanges.acceptsNext();
        try {
            Exchange head = exchanges.answeredHead();
            while (head != null && context.channel().isWritable()) {
                if (head.disconnectReason() != null) {
                    LOG.info("Closing connection {}: {}", decoder.connectionId(), head.disconnectReason());
                    metrics.count(head.request());
                    closeAfterFlush();
                    return;
                }
                if (head.response() != null) {
                    wrote = true;
                    if (!writeChunkOf(head)) {
                        continue;
                    }
                }
                metrics.completed(head);
                completed.add(head);
                exchanges.removeHead();
                transferEnded();
                head = exchanges.answeredHead();
            }
            if (wrote) {
                context.flush();
            }
        } catch (Throwable e) {
            // Catches Errors too: otherwise the connection would hang for ever.
            LOG.warn("Closing connection {}: its response cannot be sent", decoder.connectionId(), e);
            closeAfterFlush();
            return;
        } finally {
            // After the flush: the peer need not wait for the histograms.
            completed.forEach(metrics::sent);
        }
        queuedResponses = exchanges.answered();
        countTransfer();
        if (wasFull && exchanges.acceptsNext()) {
            decodeUnread();
        }
    }

    /** True when the response has been written as a whole. */
    private boolean writeChunkOf(Exchange head) throws IOException {
        if (responseWriter == null) {
            head.sendingStarted();
            responseWriter = new ResponseWriter(head.response().send(), context);
        }
        responseWriter.writeChunk();
        if (!responseWriter.isCompleted()) {
            return false;
        }
        responseWriter = null;
        return true;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        // Netty reports from within its own write loop; ours must not run inside it.
        if (ctx.channel().isWritable()) {
            laterOnEventLoop(() -> {
                if (!closing) {
                    writeResponses();
                }
            });
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            LOG.debug("Closing connection {}: idle for connections.max.idle.ms", decoder.connectionId());
            close();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("Connection {} failed: {}", decoder.connectionId(), cause.toString());
        } else {
            LOG.warn("Closing connection {} after an unexpected error", decoder.connectionId(), cause);
        }
        close();
    }

    @Override
    public void drop(String reason) {
        laterOnEventLoop(() -> {
            if (!closing) {
                LOG.warn("Closing connection {}: {}", decoder.connectionId(), reason);
                // Only closing frees what waits to be sent.
                int holdMs = exchanges.isEmpty() && !isOfBroker() ? HOLD_DROPPED_MS : 0;
                releaseBuffers();
                context.channel().config().setAutoRead(false);
                context.executor().schedule(this::close, holdMs, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void refuse(String reason) {
        LOG.info("Closing connection {}: {}", decoder.connectionId(), reason);
        closeAfterFlush();
    }

    /** Closes the connection once earlier responses are sent. */
    private void closeAfterFlush() {
        releaseBuffers();
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void close() {
        releaseBuffers();
        context.close();
    }

    private void releaseBuffers() {
        closing = true;
        transferEnded();
        unread.forEach(ByteBuf::release);
        unread.clear();
        assembler.discard();
        exchanges.clear();
        responseWriter = null;
    }

    /** Runs the task on the event loop, at once if this is its thread; drops it when the server is closed. */
    void onEventLoop(Runnable task) {
        if (context.executor().inEventLoop()) {
            run(task);
        } else {
            laterOnEventLoop(task);
        }
    }

    /** Closes the connection after an unexpected error: its client reconnects instead of waiting for ever. */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable unexpected) {
            exceptionCaught(context, unexpected);
        }
    }

    /** False if the event loop has ended. */
    private boolean laterOnEventLoop(Runnable task) {
        try {
            context.executor().execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException serverClosed) {
            LOG.debug("Dropped a task of connection {}: its thread has ended", decoder.connectionId());
            return false;
        }
    }
}
