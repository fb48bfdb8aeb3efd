package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import io.regent.broker.network.decode.FrameAssembler;
import io.regent.broker.network.login.ListenerSecurity;
import io.regent.broker.network.login.Login;
import io.regent.broker.network.memory.MemoryTurn;
import io.regent.broker.network.memory.ReadAhead;
import io.regent.broker.network.memory.RequestMemory;
import io.regent.broker.network.memory.SlowTransfers;
import io.regent.broker.network.transport.IdleTimeout;
import io.regent.broker.network.transport.LimitedReads;
import io.regent.broker.network.transport.ServingLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection. It decodes requests, passes them to a dispatcher, and writes the responses in request order.
 *
 * <p>The connection is in one of these states:
 *
 * <ul>
 *   <li><b>Logging in</b> (the {@link Login} is not complete). Received bytes go to the login. A successful login leads
 *       to Serving, and a failed login closes the channel. A PLAINTEXT connection without plug-ins starts in Serving.
 *   <li><b>Serving</b>. Each complete frame becomes an {@link Exchange}, which is queued, dispatched, completed and
 *       written. A SASL re-authentication leads back to Logging in, but only after all earlier responses are written.
 *   <li><b>Draining</b> ({@link #inputEnded}). The socket is no longer read. If the peer ended its output, all complete
 *       requests that it sent are still served. If a request was invalid or its handler asked for a disconnect
 *       ({@link #refused}), only the earlier requests are served. Closing follows when their responses are written.
 *   <li><b>Closing</b> ({@link #closing}). This state is final. Buffers and queued exchanges are released, and nothing
 *       more is decoded or dispatched. Requests that were already dispatched may still run, but their responses are
 *       dropped.
 * </ul>
 *
 * <p>Any state leads directly to Closing after the idle timeout, a failed write, a TLS or unexpected error, a reset by
 * another broker, or {@link #drop}. Only the end of Draining and a response that cannot be serialized wait for written
 * responses to be flushed. After {@code drop}, a client's channel without pending requests stays open for
 * {@link #HOLD_DROPPED_MS}.
 *
 * <p>While a disk has stalled, the {@link Availability} holds heartbeats back, and may lead to Closing too.
 *
 * <p>Back pressure pauses the connection without changing its state:
 *
 * <ul>
 *   <li>A {@linkplain #throttle throttle} stops reading, decoding and dispatching until all throttles have expired.
 *   <li>A full dispatcher parks the connection, which dispatches nothing and begins no new request until
 *       {@link #resume}.
 *   <li>Decoding waits while the {@link ExchangeQueue} accepts no request, or while the request waits for
 *       {@link RequestMemory}.
 *   <li>The socket is not read while undecoded bytes remain or a login step runs.
 *   <li>Responses are not serialized while the channel is unwritable.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Handlers are called one at a time, in request order. A request is dispatched only when all earlier requests are
 *       completed, except that a Produce may follow Produce requests whose handlers have returned.
 *   <li>Only the response at the head of the queue is written.
 *   <li>Input is bounded by the queue's limits, one incomplete frame and the rest of one read, whatever the peer does.
 *   <li>The state is confined to the event loop. Other threads use only the volatile fields, or enter through
 *       {@link #onEventLoop}, {@link #handlerReturned}, {@link #resume} and {@link #drop}.
 * </ul>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails closes the channel, which channelInactive sees.
final class Connection extends ChannelInboundHandlerAdapter implements SlowTransfers.Holder, Login.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /**
     * How long reading pauses when a frame trickles in. The kernel collects the bytes meanwhile, since a read costs the
     * same for one byte as for thousands.
     */
    private static final int TRICKLE_PAUSE_MS = 250;

    /** How often a long throttle checks whether a raised quota has shortened it. */
    static final int THROTTLE_STEP_MS = 5_000;

    /**
     * How long a dropped connection stays open, so that the client does not resend its request at once. This is a third
     * of the clients' request timeout.
     */
    private static final int HOLD_DROPPED_MS = 10_000;

    /** How often a heartbeat that is held back checks whether the stall is over. */
    private static final int HOLD_HEARTBEAT_MS = 50;

    /**
     * How long a client waits for a broker that has been replaced. A request that needs no stalled disk takes far less.
     */
    private static final long MAX_WAIT_WHILE_REPLACED_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final long openedNs = System.nanoTime();
    private final RequestDecoder decoder;
    private final Dispatchers dispatchers;
    private final RequestMetrics metrics;
    private final SlowTransfers transfers;
    private final TrafficLimits limits;
    private final Optional<Authorizer> authorizer;
    private final FrameAssembler assembler;
    private final ExchangeQueue exchanges = new ExchangeQueue();
    private final IdleTimeout idleTimeout;

    private ChannelHandlerContext context;
    /** Null until the channel is registered. */
    private volatile ServingLoop loop;

    private Login login;
    private MemoryTurn memoryTurn;
    private ResponseWriter responseWriter;
    /** What is left of the last read; null when all of it is decoded. The socket is not read meanwhile. */
    private ByteBuf unread;
    /** What {@link ReadAhead} has counted for {@link #unread}. */
    private int readAheadBytes;
    /** The memory pool that the request being decoded is charged to; null between requests. */
    private RequestMemory memory;

    private boolean inputEnded;
    /** Whether a request was refused, so that all later bytes are discarded. */
    private boolean refused;

    private boolean parked;
    private boolean holdsHeartbeat;
    private int throttles;
    private boolean closing;
    private String clientId = "";
    /** How many requests the peer is known to have sent in a row without waiting for a response. */
    private int sentAhead;

    private boolean transferCounted;

    /** The requests whose responses are written, and not flushed yet. */
    private final List<Exchange> unflushed = new ArrayList<>();

    private boolean flushPending;

    private volatile boolean wasQuick = true;

    private volatile TrafficClass traffic = TrafficClass.CLIENTS;
    private volatile PeerKind peerKind = PeerKind.UNKNOWN;
    private volatile PeerActivity activity = PeerActivity.IDLE;
    private volatile long lastCompletedNs = openedNs;
    private volatile int queuedResponses;
    private volatile long lastReadNs = System.nanoTime();
    private volatile boolean peerClosed;
    private volatile long lastReadBeforeCloseNs;

    Connection(
            RequestDecoder decoder,
            Dispatchers dispatchers,
            RequestMetrics metrics,
            SlowTransfers transfers,
            TrafficLimits limits,
            Optional<Authorizer> authorizer,
            IdleTimeout idleTimeout,
            int maxFrameBytes) {
        this.decoder = decoder;
        this.dispatchers = dispatchers;
        this.metrics = metrics;
        this.transfers = transfers;
        this.limits = limits;
        this.authorizer = authorizer;
        this.idleTimeout = idleTimeout;
        this.assembler = new FrameAssembler(maxFrameBytes);
    }

    /** Adds this connection to the pipeline, after the handlers that the listener's security protocol needs. */
    void serve(SocketChannel channel, ListenerSecurity security) {
        channel.pipeline().addLast(idleTimeout);
        login = security.begin(channel, decoder.connectionId(), this);
        channel.pipeline().addLast(this);
    }

    @Override
    public void loggedIn(KafkaPrincipal principal, ClientInformation client) {
        decoder.loggedIn(principal, client);
    }

    @Override
    public boolean hasAuthorizer() {
        return authorizer.isPresent();
    }

    @Override
    public void loginContinues() {
        run(this::decodeUnread);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        this.context = added;
        this.loop = (ServingLoop) added.channel().eventLoop();
        this.memoryTurn = new MemoryTurn(added.executor(), () -> run(this::decodeUnread));
    }

    /** How much the next read from the socket may take; see {@link LimitedReads}. */
    int maxReadBytes() {
        if (closing || (wantsBytes() && hasMemory())) {
            return dispatchers.readAhead().maxReadBytes(assembler.missingBytes());
        }
        context.channel().config().setAutoRead(false);
        peerIs(PeerState.of(context.channel()));
        return 0;
    }

    /** The rest of an incomplete frame, if the socket can be read straight into it; otherwise null. */
    ByteBuf readTarget() {
        return closing || decoder.hasTls() ? null : assembler.rest();
    }

    private boolean wantsBytes() {
        return unread == null
                && !inputEnded
                && throttles == 0
                && !exchanges.isFull()
                && !memoryTurn.isWaiting()
                && !login.isBusy();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closing || refused) {
            bytes.release();
            return;
        }
        lastReadNs = System.nanoTime();
        if (isHeartbeatThatNeedNotWait(bytes)) {
            bytes.release();
            ctx.writeAndFlush(dispatchers.heartbeat().response());
            return;
        }
        // TLS passes on one read in several pieces.
        unread = unread == null ? bytes : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), unread, bytes);
        decodeUnread();
        if (assembler.trickles()) {
            throttle(TRICKLE_PAUSE_MS, TrafficLimits.UNBOUNDED);
        }
    }

    /**
     * A heartbeat takes the way of all requests whenever anything could delay or refuse it there, so that its response
     * still shows that this broker serves requests.
     */
    private boolean isHeartbeatThatNeedNotWait(ByteBuf bytes) {
        return isOfBroker()
                && dispatchers.heartbeat().matches(bytes)
                && exchanges.isEmpty()
                && assembler.isEmpty()
                && wantsBytes()
                && login.isComplete()
                && !login.hasExpired()
                && context.channel().isWritable()
                && dispatchers.servesBrokersAtOnce();
    }

    /** Decodes requests as far as the limits allow; reads from the socket again once all received bytes are decoded. */
    private void decodeUnread() {
        if (closing) {
            return;
        }
        try {
            while (unread != null && (login.isComplete() ? decodeSome() : login.take(unread))) {
                if (unread != null && !unread.isReadable()) {
                    releaseUnread();
                }
            }
        } catch (InvalidReceiveException | InvalidRequestException e) {
            LOG.info("Closing connection {}: {}", decoder.connectionId(), e.getMessage());
            refuseInput();
        }
        if (inputEnded && unread == null) {
            discardIncompleteRequest();
        }
        countReadAhead();
        countTransfer();
        context.channel().config().setAutoRead(wantsBytes());
        dispatchNext();
        closeIfDone();
    }

    /**
     * Discards all further input. It is not enough to stop reading, since TLS still passes on the records that it has
     * received.
     */
    private void refuseInput() {
        refused = true;
        inputEnded = true;
        releaseUnread();
        discardIncompleteRequest();
    }

    /** Decodes up to the end of one request. Returns false if the limits allow no further request now. */
    private boolean decodeSome() {
        if (!canTakeRequest()) {
            return false;
        }
        ByteBuf frame = assembler.next(unread, !transfers.isCrowded());
        if (frame != null) {
            receive(frame, unread);
            memory = null;
            memoryTurn.end();
            transferEnded();
        }
        return true;
    }

    private boolean canTakeRequest() {
        if (throttles > 0 || !exchanges.acceptsNext() || (parked && memory == null)) {
            return false;
        }
        Optional<ApiKeys> key = assembler.apiKey(unread);
        // The responses of a re-authentication must not overtake earlier ones.
        if (!exchanges.isEmpty() && key.orElse(null) == ApiKeys.SASL_HANDSHAKE) {
            return false;
        }
        key.ifPresent(known -> classify(known, assembler.announcedBytes()));
        return hasMemory();
    }

    /**
     * Returns false while the current request must wait for memory. {@link #decodeUnread} runs again when this
     * connection gets its turn.
     */
    private boolean hasMemory() {
        int bytes = assembler.announcedBytes();
        return memory == null
                || (long) exchanges.unhandledBytes() + bytes <= ReadAhead.ALWAYS_ALLOWED_BYTES
                || memoryTurn.admits(memory, bytes, staysIncomplete() && transfers.isCrowded());
    }

    private boolean staysIncomplete() {
        return assembler.missingBytes() > (unread == null ? 0 : unread.readableBytes());
    }

    private void receive(ByteBuf frame, ByteBuf behind) {
        try {
            ByteBuffer bytes = frame.nioBuffer();
            if (!login.intercepts(bytes)) {
                add(decoder.header(bytes), frame, bytes, behind);
            }
        } finally {
            frame.release();
        }
    }

    private void add(RequestContext request, ByteBuf frame, ByteBuffer body, ByteBuf behind) {
        int frameBytes = frame.readableBytes();
        clientId = request.clientId();
        sentAhead = behind.isReadable() && request.header.apiKey() != ApiKeys.PRODUCE
                ? Math.max(sentAhead + 1, FrameAssembler.framesIn(behind, TrafficClass.BULK_FROM_SENT_AHEAD))
                : 0;
        classify(request.header.apiKey(), frameBytes);
        if (peerKind == PeerKind.UNKNOWN || (isOfBroker() && peerKind != PeerKind.NODE)) {
            peerKind = PeerKind.of(decoder.isPrivileged(), request.header.apiKey(), clientId);
        }
        if (isOfBroker()) {
            login.brokerRecognized();
        }
        exchanges.add(new Exchange(this, dispatchers.of(traffic), memory, request, frame.retain(), body));
        activity = exchanges.activity();
        memory.hold(frameBytes);
        // Restart the idle timer, because the request may have been read long ago and may get no response.
        idleTimeout.resetReadTimeout();
    }

    /** An unfinished frame is assumed to have the client id of the previous request. */
    private void classify(ApiKeys key, int frameBytes) {
        traffic = TrafficClass.of(
                key, TrafficClass.isFromBroker(decoder.isPrivileged(), key, clientId), frameBytes, sentAhead);
        memory = dispatchers.memory(traffic, key);
    }

    private void countReadAhead() {
        int bytes = unread == null ? 0 : unread.capacity();
        dispatchers.readAhead().add(bytes - readAheadBytes);
        readAheadBytes = bytes;
    }

    /**
     * Reports the memory that is held only because the peer has not sent the rest of a request, or not read a response.
     */
    private void countTransfer() {
        long bytes = assembler.bufferedBytes();
        if (exchanges.completedHead() != null) {
            bytes += exchanges.completedBytes();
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
        if (parked || holdsHeartbeat || closing || throttles > 0) {
            return false;
        }
        Exchange next = exchanges.nextToHandle();
        if (next == null) {
            return false;
        }
        Availability availability = dispatchers.availability();
        if (availability != Availability.FULL && divertDuringStall(next, availability)) {
            return false;
        }
        parked = !next.dispatcher().submit(next);
        if (parked) {
            return false;
        }
        next.markDispatched();
        return true;
    }

    /** Returns false if the request is dispatched as usual. */
    private boolean divertDuringStall(Exchange next, Availability availability) {
        if (next.isHeartbeat()) {
            holdHeartbeat();
        } else if (next.apiKey() == ApiKeys.API_VERSIONS) {
            // A health check learns of the stall from this response.
            next.markDispatched();
            next.dispatcher().handleOnLoop(next);
        } else if (availability.refuses(next.apiKey()) && !isOfBroker()) {
            abandon();
        } else {
            return false;
        }
        return true;
    }

    /**
     * A peer that gets no response replaces its connection regularly, so a connection that it has closed must not stay.
     */
    private void holdHeartbeat() {
        if (inputEnded) {
            close();
        } else {
            holdsHeartbeat = true;
            context.executor().schedule(() -> run(this::heartbeatHeld), HOLD_HEARTBEAT_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void heartbeatHeld() {
        holdsHeartbeat = false;
        decodeUnread();
    }

    /**
     * Closes a client's connection if a request waits for a thread, a lock, memory or the disk. Any thread may call it.
     */
    void abandonIfWaiting() {
        if (!isOfBroker() && loop != null) {
            laterOnEventLoop(() -> {
                Exchange oldest = exchanges.head();
                boolean waits = oldest == null
                        ? memoryTurn.isWaiting()
                        : !oldest.isHeartbeat() && oldest.ageNs() >= MAX_WAIT_WHILE_REPLACED_NS;
                if (waits && !closing && !isOfBroker()) {
                    abandon();
                }
            });
        }
    }

    private void abandon() {
        LOG.debug("Closing connection {}: this broker's disk has stalled", decoder.connectionId());
        close();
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
            decodeUnread();
        });
    }

    /** False when the peer may have given up its requests, and sent them again elsewhere. Any thread may call it. */
    boolean isConnected() {
        return context.channel().isActive()
                && !(peerClosed && PeerState.hasGivenUp(isOfBroker(), System.nanoTime() - lastReadBeforeCloseNs));
    }

    ServingLoop loop() {
        return loop;
    }

    /**
     * Whether this connection's last request was handled quickly, and did not wait for a disk. Any thread may call it.
     */
    boolean wasQuick() {
        return wasQuick;
    }

    /** Records whether the last request was handled quickly. Any thread may call this. */
    void handled(boolean quickly) {
        if (wasQuick != quickly) {
            wasQuick = quickly;
        }
    }

    /** Responses that are ready and not written yet. Any thread may call it. */
    int queuedResponses() {
        return queuedResponses;
    }

    Optional<Authorizer> authorizer() {
        return authorizer;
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

    /** Any thread may call this. */
    PeerKind peerKind() {
        return peerKind;
    }

    /** Any thread may call this. */
    PeerActivity activity() {
        PeerActivity current = activity;
        return peerClosed && current != PeerActivity.IDLE ? PeerActivity.LEFT : current;
    }

    /** When bytes last arrived or a request was last completed, whichever is later. Any thread may call this. */
    long lastActiveNs() {
        return lastCompletedNs - lastReadNs > 0 ? lastCompletedNs : lastReadNs;
    }

    /** When bytes last arrived, on {@link System#nanoTime()}. Any thread may call this. */
    long lastReadNs() {
        return lastReadNs;
    }

    /**
     * Reads and handles no further request for this long; responses still go out. On the event loop only.
     *
     * @param boundMs see {@link TrafficLimits#throttleBoundMs}
     */
    void throttle(int throttleMs, IntSupplier boundMs) {
        if (throttleMs > 0 && !closing) {
            throttles++;
            context.channel().config().setAutoRead(false);
            int stepMs = Math.min(throttleMs, THROTTLE_STEP_MS);
            context.executor()
                    .schedule(
                            () -> run(() -> throttleStepEnded(throttleMs - stepMs, boundMs)),
                            stepMs,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void throttleStepEnded(int remainingMs, IntSupplier boundMs) {
        throttle(Math.min(remainingMs, boundMs.getAsInt()), boundMs);
        throttles--;
        if (throttles == 0) {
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

    /** Marks a request as completed and writes the responses that are ready. Must be called on the event loop. */
    void completed(Exchange exchange) {
        exchange.markCompleted();
        lastCompletedNs = System.nanoTime();
        if (!closing) {
            if (exchange.disconnectReason() != null) {
                refuseInput();
            }
            writeResponses();
            dispatchNext();
        }
    }

    /**
     * Writes responses in request order while the peer reads them; then decodes further requests if there is room
     * again.
     */
    private void writeResponses() {

        boolean wasFull = !exchanges.acceptsNext();
        try {
            Exchange head = exchanges.completedHead();
            while (head != null && context.channel().isWritable()) {
                if (head.disconnectReason() != null) {
                    LOG.info("Closing connection {}: {}", decoder.connectionId(), head.disconnectReason());
                    metrics.count(head.request());
                    closeAfterFlush();
                    return;
                }
                flushLater();
                if (head.response() != null && !writeChunkOf(head)) {
                    continue;
                }
                metrics.completed(head);
                unflushed.add(head);
                exchanges.removeHead();
                transferEnded();
                head = exchanges.completedHead();
            }

        } catch (Throwable e) {
            // Catches Errors too: otherwise the connection would hang forever.
            EncodedResponse.logFailure(decoder.connectionId(), e);
            closeAfterFlush();
            return;
        }
        activity = exchanges.activity();
        queuedResponses = exchanges.completed();
        countTransfer();
        if ((wasFull && exchanges.acceptsNext()) || (unread != null && exchanges.isEmpty())) {
            decodeUnread();
        }
        closeIfDone();
    }

    /** The responses of one turn of the loop leave in one write. */
    private void flushLater() {
        if (!flushPending) {
            flushPending = true;
            loop.flushLater(() -> run(this::flush));
        }
    }

    private void flush() {
        flushPending = false;
        context.flush();
        // Update the metrics after the flush, so that the peer does not wait for them.
        unflushed.forEach(metrics::sent);
        unflushed.clear();
    }

    /** Writes the next chunk of a response. Returns true once the whole response is written. */
    private boolean writeChunkOf(Exchange head) throws IOException {
        if (responseWriter == null) {
            head.sendingStarted();
            responseWriter = new ResponseWriter(head.response().send(), context, head.executor());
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
        // Defer the writing, because Netty fires this event from within its own write loop.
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
        } else if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            peerIs(PeerState.CLOSED);
            if (closing) {
                closeAfterFlush();
            } else {
                run(this::decodeUnread);
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    private void peerIs(PeerState state) {
        if (state != PeerState.OPEN && !peerClosed) {
            lastReadBeforeCloseNs = lastReadNs;
            peerClosed = true;
        }
        // The controller resets a connection to withdraw its request, which must not be handled after newer ones.
        if (state == PeerState.RESET && isOfBroker()) {
            releaseBuffers();
            laterOnEventLoop(this::close);
        }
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
            // A read has failed, and Netty reports the end of the input next.
            peerIs(PeerState.RESET);
        } else if (cause instanceof DecoderException && cause.getCause() instanceof SSLException) {
            // The login reports a failed handshake.
            LOG.debug("Closing connection {}: TLS has failed", decoder.connectionId());
            close();
        } else {
            closeAfterError(cause);
        }
    }

    private void closeAfterError(Throwable unexpected) {
        LOG.warn("Closing connection {} after an unexpected error", decoder.connectionId(), unexpected);
        close();
    }

    @Override
    public void drop(String reason) {
        laterOnEventLoop(() -> {
            if (!closing) {
                LOG.warn("Closing connection {}: {}", decoder.connectionId(), reason);
                // A connection with pending requests is closed at once, because only closing the channel frees its
                // queued responses.
                int holdMs = exchanges.isEmpty() && !isOfBroker() ? HOLD_DROPPED_MS : 0;
                releaseBuffers();
                context.channel().config().setAutoRead(false);
                context.executor().schedule(this::close, holdMs, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void closeIfDone() {
        if (inputEnded && !closing && unread == null && exchanges.isEmpty() && !login.isBusy()) {
            closeAfterFlush();
        }
    }

    /** Closes the connection once earlier responses are sent. */
    private void closeAfterFlush() {
        releaseBuffers();
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void close() {
        releaseBuffers();
        // TLS would wait to send its last message to a peer that does not read, and then log a warning of its own.
        ChannelHandlerContext belowTls = context.pipeline().context(idleTimeout);
        if (belowTls != null && !context.channel().isWritable()) {
            belowTls.close();
        } else {
            context.close();
        }
    }

    private void releaseBuffers() {
        closing = true;
        transferEnded();
        releaseUnread();
        countReadAhead();
        discardIncompleteRequest();
        exchanges.clear();
        activity = PeerActivity.IDLE;
        responseWriter = null;
    }

    private void releaseUnread() {
        if (unread != null) {
            unread.release();
            unread = null;
        }
    }

    /** Frees a partly received request. No further request may be decoded afterwards. */
    private void discardIncompleteRequest() {
        assembler.discard();
        memory = null;
        memoryTurn.close();
    }

    /** Runs the task on the event loop, at once if this is its thread; drops it when the server is closed. */
    void onEventLoop(Runnable task) {
        if (context.executor().inEventLoop()) {
            run(task);
        } else {
            laterOnEventLoop(task);
        }
    }

    /** Closes the connection after an unexpected error: its client reconnects instead of waiting forever. */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable unexpected) {
            closeAfterError(unexpected);
        }
    }

    /** Queues a task on the event loop. Returns false if the loop has ended. */
    boolean laterOnEventLoop(Runnable task) {
        try {
            context.executor().execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException serverClosed) {
            LOG.debug("Dropped a task of connection {}: its network thread has stopped", decoder.connectionId());
            return false;
        }
    }
}
