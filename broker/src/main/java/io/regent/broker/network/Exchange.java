package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import io.regent.broker.network.memory.RequestMemory;
import io.regent.broker.network.usage.UsageRecorder;
import io.regent.broker.plugin.PluginFailure;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request of a connection with its state: dispatched, returned by the handler, completed.
 *
 * <p>The state is confined to the connection's event loop, except for the handling times. Responses may come from any
 * thread and are passed to the event loop.
 */
final class Exchange implements Request.Responder {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    /** What an entry of a list takes once it is parsed, roughly: an object and its name. */
    private static final int PARSED_ENTRY_BYTES = 64;

    private final Connection connection;
    private final RequestDispatcher dispatcher;
    private final RequestMemory memory;
    private final RequestContext context;
    private final UsageRecorder usage;
    private final ByteBuf frame;
    private final int frameBytes;
    private final long receivedNs = System.nanoTime();
    private final AtomicBoolean holdsMemory = new AtomicBoolean(true);
    private volatile ByteBuffer body;
    private volatile int entries;
    private volatile Request request;
    /** Set before the handler runs, and so before any thread has a response. */
    private Optional<RequestLog> log = Optional.empty();
    /** 0 while no thread handles the request. */
    private volatile long handlingStartedNs;

    /** It is not volatile, since a thread only compares it with itself. */
    private Thread handlingThread;

    private volatile long handledNs;
    private volatile long firstHandlingNs;
    private volatile long repliedNs;
    private volatile int throttledMs;
    private volatile IntSupplier throttleBoundMs = TrafficLimits.UNBOUNDED;
    private volatile Continuation continuation;
    private long sendingStartedNs;
    private boolean dispatched;
    private boolean checkedForStall;
    private boolean handlerReturned;
    private boolean completed;
    private EncodedResponse response;
    private String disconnectReason;

    /** The remaining work of a handler, and the future that it waits for. */
    record Continuation(CompletableFuture<?> awaited, Runnable work) {}

    /**
     * @param frame released with the request's memory
     * @param body what follows the header in the frame
     */
    Exchange(
            Connection connection,
            RequestDispatcher dispatcher,
            RequestMemory memory,
            RequestContext context,
            UsageRecorder usage,
            ByteBuf frame,
            ByteBuffer body) {
        this.connection = connection;
        this.dispatcher = dispatcher;
        this.memory = memory;
        this.context = context;
        this.usage = usage;
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        this.body = body;
    }

    /**
     * Parses the body. This may take long, so the thread that handles the request does it.
     *
     * @throws org.apache.kafka.common.errors.InvalidRequestException when the body does not fit its api key and version
     */
    Request parse() {
        entries = RequestDecoder.check(context, body);
        request = connection.decoder().decode(context, body, entries, this);
        body = null;
        usage.parsed(context.header);
        log = RequestLog.begin(this);
        return request;
    }

    /** Called when no thread needs the frame any more; later calls do nothing. */
    void releaseMemory() {
        if (holdsMemory.compareAndSet(true, false)) {
            frame.release();
            memory.release(frameBytes);
        }
    }

    /**
     * The response to a throttled client carries the throttle time, and its connection is not read meanwhile (KIP-219).
     */
    @Override
    public void reply(Request completedRequest, AbstractResponse responseBody) {
        repliedNs = System.nanoTime();
        if (wouldLendThreadToPlugin()) {
            dispatcher.execute(() -> send(responseBody));
        } else {
            send(responseBody);
        }
    }

    /**
     * The thread that completes a waiting request may be handling a follower's fetch or a controller's request, which
     * must not wait for a quota callback. A waiting Fetch is completed on its own {@link #executor}.
     */
    private boolean wouldLendThreadToPlugin() {
        return limits().hasPlugin()
                && !Thread.currentThread().equals(handlingThread)
                && apiKey() != ApiKeys.FETCH
                && !request.isFromBroker();
    }

    private void send(AbstractResponse responseBody) {
        int throttleMs = throttleMs();
        EncodedResponse encoded;
        try {
            if (throttleMs > 0) {
                responseBody.maybeSetThrottleTimeMs(throttleMs);
            }
            encoded = EncodedResponse.of(context, responseBody);
        } catch (Throwable e) {
            // Catches Errors too: otherwise the connection would hang forever.
            EncodedResponse.logFailure(request.toString(), e);
            disconnect("its response cannot be sent");
            return;
        }
        usage.responded(encoded.send().size());
        if (log.isPresent()) {
            log.get().responded(responseBody, encoded);
        }
        connection.onEventLoop(() -> {
            response = encoded;
            connection.throttle(throttleMs, throttleBoundMs);
            connection.completed(this);
        });
    }

    @Override
    public void replyNothing(Request completedRequest) {
        repliedNs = System.nanoTime();
        int throttleMs = throttleMs();
        connection.onEventLoop(() -> {
            connection.throttle(throttleMs, throttleBoundMs);
            connection.completed(this);
        });
    }

    @Override
    public void continueWhen(Request waiting, CompletableFuture<?> awaited, Runnable work) {
        continuation = new Continuation(awaited, work);
    }

    /** Removes and returns the continuation, if the handler has left one. */
    Optional<Continuation> takeContinuation() {
        Optional<Continuation> left = Optional.ofNullable(continuation);
        continuation = null;
        return left;
    }

    @Override
    public boolean isConnected(Request asking) {
        return connection.isConnected();
    }

    @Override
    public long connectedNs() {
        return connection.openedNs();
    }

    @Override
    public long fetchIntervalNs() {
        return connection.peer().fetchIntervalNs();
    }

    @Override
    public void forgetFetch() {
        connection.peer().forgetFetch();
    }

    @Override
    public boolean isMemoryScarce() {
        return memory.isHalfFull();
    }

    @Override
    public Executor executor() {
        return work -> dispatcher.followUp(connection, work);
    }

    @Override
    public TrafficLimits limits() {
        return connection.limits();
    }

    @Override
    public Optional<Authorizer> authorizer() {
        return connection.authorizer();
    }

    @Override
    public UsageRecorder usage() {
        return usage;
    }

    /** 0 when the quotas cannot be checked, so that the response is sent anyway. */
    private int throttleMs() {
        if (!limits().hasClientQuotas()) {
            throttledMs = request.remainingThrottleMs();
            return throttledMs;
        }
        long handledNanos = handledNanos();
        try {
            throttledMs = Math.max(
                    request.remainingThrottleMs(),
                    limits().throttleMs(new TrafficLimits.ServedRequest(request, frameBytes, handledNanos)));
            if (throttledMs > Connection.THROTTLE_STEP_MS && request.remainingThrottleMs() == 0) {
                throttleBoundMs = limits().throttleBoundMs(request);
            }
            return throttledMs;
        } catch (PluginFailure logged) {
            return 0;
        } catch (RuntimeException e) {
            LOG.error("Cannot check the quotas of {}; responding without throttling", request, e);
            return 0;
        }
    }

    /** Called by the handler thread when it starts with the request. */
    void handlingStarted(long nowNs) {
        handlingThread = Thread.currentThread();
        handlingStartedNs = nowNs;
        if (firstHandlingNs == 0) {
            firstHandlingNs = handlingStartedNs;
        }
    }

    /**
     * Called by the handler thread when it is done, though the response may still be to come.
     *
     * @return how long the thread was busy, in nanoseconds
     */
    long handlingEnded() {
        long stepNs = System.nanoTime() - handlingStartedNs;
        long before = handledNs;
        handledNs = before + stepNs;
        handlingStartedNs = 0;
        handlingThread = null;
        return stepNs;
    }

    /** How long handler threads have been busy with the request so far. */
    long handledNanos() {
        long began = handlingStartedNs;
        return handledNs + (began == 0 ? 0 : System.nanoTime() - began);
    }

    /** The first byte of the response is about to be written. */
    void sendingStarted() {
        sendingStartedNs = System.nanoTime();
    }

    /** Writes the line of the request log, if that is enabled. Called once any response has been written. */
    void logCompletion() {
        if (log.isPresent()) {
            log.get().write(times());
        }
    }

    /** Where the time of this request went. Only when all of the response has been written, or there is none. */
    RequestTimes times() {
        long nowNs = System.nanoTime();
        long untilReplyNs = repliedNs - firstHandlingNs;
        // A handler may still be returning while its response is on the way.
        long localNs = Math.min(handledNanos(), untilReplyNs);
        long sendingNs = response == null ? nowNs : sendingStartedNs;
        return new RequestTimes(
                firstHandlingNs - receivedNs,
                localNs,
                untilReplyNs - localNs,
                throttledMs,
                sendingNs - repliedNs,
                nowNs - sendingNs,
                nowNs - receivedNs);
    }

    @Override
    public void disconnect(Request completedRequest, String reason) {
        disconnect(reason);
    }

    void disconnect(String reason) {
        connection.onEventLoop(() -> {
            disconnectReason = reason;
            connection.completed(this);
        });
    }

    Connection connection() {
        return connection;
    }

    RequestDispatcher dispatcher() {
        return dispatcher;
    }

    /** About how much memory it takes once it is completed. The records of a Produce are released by then. */
    long heldBytes() {
        long requestBytes = apiKey() == ApiKeys.PRODUCE ? 0 : frameBytes;
        return requestBytes + (long) entries * PARSED_ENTRY_BYTES + (response == null ? 0 : response.heldBytes());
    }

    ApiKeys apiKey() {
        return context.header.apiKey();
    }

    boolean isHeartbeat() {
        return TrafficClass.isHeartbeat(apiKey(), context.clientId());
    }

    long ageNs() {
        return System.nanoTime() - receivedNs;
    }

    /** Null until the body is parsed. */
    Request request() {
        return request;
    }

    int frameBytes() {
        return frameBytes;
    }

    void markDispatched() {
        dispatched = true;
    }

    /** Notes that this is a Fetch whose handler disconnects the client if another broker can serve it. */
    void markCheckedForStall() {
        checkedForStall = true;
    }

    /** Whether a replaced broker lets it wait: a heartbeat, or a Fetch that has passed its handler's check. */
    boolean mayWaitInStall() {
        return isHeartbeat() || (checkedForStall && handlerReturned);
    }

    void markHandlerReturned() {
        handlerReturned = true;
    }

    void markCompleted() {
        completed = true;
    }

    boolean isDispatched() {
        return dispatched;
    }

    boolean hasHandlerReturned() {
        return handlerReturned;
    }

    boolean isCompleted() {
        return completed;
    }

    /** Null when there is nothing to send. */
    EncodedResponse response() {
        return response;
    }

    /** Null unless the connection is to be closed without a response. */
    String disconnectReason() {
        return disconnectReason;
    }
}
