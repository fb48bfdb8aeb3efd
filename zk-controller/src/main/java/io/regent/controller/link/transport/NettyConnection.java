package io.regent.controller.link.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.NetUtil;
import io.regent.common.net.Route;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Feature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** {@link BrokerConnection} over Netty, speaking Kafka's protocol. Confined to its event loop, where it never waits. */
final class NettyConnection implements BrokerConnection {

    /**
     * The largest response accepted. It is far larger than any response to a control request, which has a few bytes for
     * each partition.
     */
    private static final int MAX_RESPONSE_BYTES = 100 * 1024 * 1024;

    private static final int LENGTH_BYTES = 4;

    /** The first version in which a request can forbid the creation of topics. */
    private static final short METADATA_LOWEST = 4;

    /**
     * The interval between keep-alive requests. It is far below any usual {@code connections.max.idle.ms} or
     * {@code connections.max.reauth.ms}.
     */
    private static final long KEEP_ALIVE_MS = 10_000;

    private record InFlight(RequestHeader header, CompletableFuture<BrokerResponse> response) {}

    private final EventLoop loop;
    private final Endpoint endpoint;
    private final String clientId;
    private final long timeoutMs;
    private Listener listener;
    /** The id that the broker has to confirm before it is sent anything; empty if no check is needed. */
    private final OptionalInt expectedId;

    private final Consumer<ApiVersionsResponse> onVersions;
    private final Deque<InFlight> inFlight = new ArrayDeque<>();

    private Channel channel;
    private ApiVersionsResponse versions;
    private int nextCorrelationId;
    private boolean wasReady;
    private boolean closed;

    private NettyConnection(
            EventLoop loop,
            Endpoint endpoint,
            LinkSettings settings,
            OptionalInt expectedId,
            Listener listener,
            Consumer<ApiVersionsResponse> onVersions) {
        this.onVersions = onVersions;
        this.loop = loop;
        this.endpoint = endpoint;
        this.clientId = Integer.toString(settings.nodeId());
        this.timeoutMs = settings.requestTimeoutMs();
        this.expectedId = expectedId;
        this.listener = listener;
    }

    /**
     * Starts to connect. Called on the event loop.
     *
     * <p>An outdated name may lead to another broker that has the address now, and that broker would accept requests
     * with a higher broker epoch than its own. So a broker that is reached by name is first asked for its id.
     */
    static NettyConnection open(
            EventLoop loop, Connector connector, int brokerId, Endpoint at, LinkSettings settings, Listener listener) {
        boolean isCertain = brokerId == settings.nodeId()
                || NetUtil.isValidIpV4Address(at.host())
                || NetUtil.isValidIpV6Address(at.host());
        NettyConnection connection = new NettyConnection(
                loop,
                at,
                settings,
                isCertain ? OptionalInt.empty() : OptionalInt.of(brokerId),
                listener,
                received -> connector.versionsReceived(brokerId, received));
        ChannelFuture connecting = connector.connect(
                loop,
                brokerId,
                at,
                connection.new Pipeline(),
                new Connector.Option<>(ChannelOption.TCP_NODELAY, true),
                new Connector.Option<>(ChannelOption.SO_KEEPALIVE, true),
                // Close with a reset. Otherwise the kernel could deliver an old request after newer ones.
                new Connector.Option<>(ChannelOption.SO_LINGER, 0));
        connection.channel = connecting.channel();
        if (connector.isSecured()) {
            Future<?> keepAlive = loop.scheduleWithFixedDelay(
                    connection::keepAlive, KEEP_ALIVE_MS, KEEP_ALIVE_MS, TimeUnit.MILLISECONDS);
            connection.channel.closeFuture().addListener(gone -> keepAlive.cancel(false));
        }
        connecting.addListener(done -> connection.connected(done.isSuccess() ? null : done.cause()));
        return connection;
    }

    private final class Pipeline extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel made) {
            made.pipeline()
                    .addLast(new LengthFieldBasedFrameDecoder(MAX_RESPONSE_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                    .addLast(new ChunkedWriteHandler())
                    .addLast(new Responses());
        }
    }

    private final class Responses extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
            byte[] bytes = new byte[frame.readableBytes()];
            frame.readBytes(bytes);
            responded(ByteBuffer.wrap(bytes));
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail("the broker closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail(cause.toString());
        }
    }

    private void connected(Throwable failure) {
        if (failure != null) {
            // Netty's message names the address.
            end(failure.toString());
        } else if (!closed) {
            requestVersions(ApiKeys.API_VERSIONS.latestVersion());
        }
    }

    /** A broker that does not support this version responds in version 0 with an error (KIP-511). */
    private void requestVersions(short version) {
        ApiVersionsRequestData request =
                new ApiVersionsRequest.Builder().build(version).data();
        if (version > 0) {
            HandoverTags.addSupportTo(request);
        }
        var _ = send(Body.of(request, version)).thenAccept(received -> {
            ApiVersionsResponse response = received.as(ApiVersionsResponse.class);
            Errors error = Errors.forCode(response.data().errorCode());
            if (error == Errors.UNSUPPORTED_VERSION && version > 0) {
                requestVersions((short) 0);
            } else if (error != Errors.NONE) {
                fail("the broker responded to ApiVersions with " + error);
            } else {
                versions = response;
                onVersions.accept(response);
                expectedId.ifPresentOrElse(this::confirmId, this::ready);
            }
        });
    }

    private void confirmId(int brokerId) {
        var _ = BrokerSettingsReader.isAnotherBroker(this, brokerId).thenAccept(isAnother -> {
            if (isAnother) {
                fail("a broker with a different id is listening there");
            } else {
                ready();
            }
        });
    }

    private void ready() {
        wasReady = true;
        listener.ready();
    }

    /** Whether requests can be sent, and none is in flight. */
    boolean isIdle() {
        return !closed && versions != null && inFlight.isEmpty();
    }

    /**
     * Replaces the listener, and calls {@link Listener#ready} on the new listener. The connection must be
     * {@linkplain #isIdle idle}.
     */
    void handOver(Listener next) {
        listener = next;
        loop.execute(() -> {
            if (!closed) {
                next.ready();
            }
        });
    }

    /**
     * Sends a request now and then while there are no others, so that the broker does not close the connection and its
     * login is renewed before it is needed.
     */
    private void keepAlive() {
        if (isIdle()) {
            short oldest = ApiKeys.API_VERSIONS.oldestVersion();
            var _ = send(Body.of(new ApiVersionsRequestData(), oldest));
        }
    }

    @Override
    public Optional<Short> version(ApiKeys key, short lowest) {
        ApiVersion theirs = versions == null ? null : versions.apiVersion(key.id);
        if (theirs == null) {
            return Optional.empty();
        }
        short highest = (short) Math.min(key.latestVersion(), theirs.maxVersion());
        return highest < Math.max(lowest, theirs.minVersion()) ? Optional.empty() : Optional.of(highest);
    }

    /** Whether the broker is Apache Kafka's. In ZooKeeper mode, only Regent's brokers support features. */
    private boolean isApacheKafka() {
        return versions.data().supportedFeatures().find(Feature.GROUP.key()) == null;
    }

    @Override
    public boolean knowsHandovers() {
        return versions != null && HandoverTags.showsSupport(versions.data());
    }

    @Override
    public CompletableFuture<Boolean> knowsBrokers() {
        Optional<Short> version = version(ApiKeys.METADATA, METADATA_LOWEST);
        if (version.isEmpty() || !isApacheKafka()) {
            return CompletableFuture.completedFuture(true);
        }
        MetadataRequestData noTopics =
                new MetadataRequestData().setTopics(List.of()).setAllowAutoTopicCreation(false);
        return send(Body.of(noTopics, version.get()))
                .thenApply(response ->
                        !response.as(MetadataResponse.class).brokers().isEmpty());
    }

    @Override
    public CompletableFuture<BrokerResponse> send(Body body) {
        CompletableFuture<BrokerResponse> response = new CompletableFuture<>();
        if (closed) {
            response.completeExceptionally(new IOException("the connection is closed"));
            return response;
        }
        RequestHeader header = new RequestHeader(body.key(), body.version(), clientId, nextCorrelationId++);
        RequestFrame frame = new RequestFrame(header, body);
        if (inFlight.isEmpty()) {
            Handshake.renewIfDue(channel);
        }
        InFlight sent = new InFlight(header, response);
        inFlight.add(sent);
        channel.writeAndFlush(frame).addListener(written -> {
            if (!written.isSuccess()) {
                // The broker may have received a part of the request, so it could not decode what follows.
                fail(written.cause().toString());
            }
        });
        Future<?> expiry = loop.schedule(() -> expire(sent), timeoutMs, TimeUnit.MILLISECONDS);
        var unusedStage = response.whenComplete((result, failure) -> expiry.cancel(false));
        return response;
    }

    private void expire(InFlight sent) {
        if (!sent.response().isDone()) {
            fail("no response to " + sent.header().apiKey() + " within " + timeoutMs + " ms");
        }
    }

    private void responded(ByteBuffer frame) {
        InFlight oldest = inFlight.poll();
        if (oldest == null) {
            fail("the broker sent a response without a request");
            return;
        }
        try {
            oldest.response().complete(BrokerResponse.read(frame, oldest.header()));
        } catch (RuntimeException e) {
            oldest.response().completeExceptionally(new IOException("the response cannot be parsed", e));
            fail("the broker's response to " + oldest.header().apiKey() + " cannot be parsed: " + e);
        }
    }

    /**
     * Runs the task once the connection is closed and its obstacle, if any, is recorded: a login step may still be
     * running.
     */
    void whenEnded(Runnable task) {
        Handshake.whenClosed(channel, rejected -> task.run());
    }

    /**
     * Ends a connection that was accepted. If it never became ready, the next attempt takes another address of the
     * host.
     */
    private void fail(String reason) {
        if (!closed && !wasReady) {
            Connector.routeOf(channel).ifPresent(Route::failed);
        }
        end(reason + Connector.addressNote(endpoint, channel));
    }

    private void end(String reason) {
        if (closed) {
            return;
        }
        close();
        listener.closed(reason);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        var _ = channel.close();
        IOException gone = new IOException("the connection is closed");
        while (!inFlight.isEmpty()) {
            inFlight.poll().response().completeExceptionally(gone);
        }
    }
}
