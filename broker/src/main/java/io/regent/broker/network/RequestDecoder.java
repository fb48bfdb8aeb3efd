package io.regent.broker.network;

import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.network.decode.LongListParser;
import io.regent.broker.network.decode.RequestSanityCheck;
import io.regent.broker.network.login.SecuritySettings;
import io.regent.broker.protocol.Kafka4Api;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Decodes the frames of one connection into requests, and adds what is known about the client.
 *
 * <p>Headers are decoded on the connection's event loop, bodies on a handler thread. It remembers the client software
 * that an ApiVersions request named (KIP-511). It does no I/O.
 */
final class RequestDecoder {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final String connectionId;
    private final InetSocketAddress peer;
    private final ListenerName listener;
    private final SecurityProtocol protocol;
    private final Predicate<RequestContext> mayBeBroker;
    private volatile KafkaPrincipal principal = KafkaPrincipal.ANONYMOUS;
    private volatile boolean privileged;
    private volatile ClientInformation client = ClientInformation.EMPTY;
    private volatile Runnable softwareWatcher = () -> {};

    /** @param mayBeBroker called once for each login; see {@link BrokerLogins} */
    RequestDecoder(
            String connectionId,
            InetSocketAddress peer,
            ListenerName listener,
            SecurityProtocol protocol,
            Predicate<RequestContext> mayBeBroker) {
        this.connectionId = connectionId;
        this.peer = peer;
        this.listener = listener;
        this.protocol = protocol;
        this.mayBeBroker = mayBeBroker;
    }

    /** Sets the principal of the following requests. No header is decoded during this call. */
    void loggedIn(KafkaPrincipal user, ClientInformation software) {
        principal = user;
        if (client.equals(ClientInformation.EMPTY)) {
            setSoftware(software);
        }
        privileged = mayBeBroker.test(contextOf(new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "", 0)));
    }

    /** Whether the connection may be a broker's. Its requests then have {@code fromPrivilegedListener}. */
    boolean isPrivileged() {
        return privileged;
    }

    ClientInformation software() {
        return client;
    }

    /** Runs the watcher now, and on any thread after each change of {@link #software}. */
    void watchSoftware(Runnable watcher) {
        softwareWatcher = watcher;
        watcher.run();
    }

    private void setSoftware(ClientInformation software) {
        if (!software.equals(client)) {
            client = software;
            softwareWatcher.run();
        }
    }

    boolean hasTls() {
        return SecuritySettings.hasTls(protocol);
    }

    String connectionId() {
        return connectionId;
    }

    /**
     * Parses the header, on the event loop. The body stays in the frame.
     *
     * @throws InvalidRequestException when the frame lacks the header of a request that the broker knows
     */
    RequestContext header(ByteBuffer frame) {
        try {
            RequestSanityCheck.checkHeader(frame);
            return contextOf(Kafka4Api.parseHeader(frame));
        } catch (RuntimeException e) {
            throw new InvalidRequestException(reasonOf(e), e);
        }
    }

    /**
     * Checks a body before it is parsed, on the handler thread.
     *
     * @return how many entries its lists have; 0 where they need not be counted
     * @throws InvalidRequestException when no client sends such a body
     */
    static int check(RequestContext context, ByteBuffer body) {
        try {
            return RequestSanityCheck.checkBody(context.header, context.fromPrivilegedListener, body, HEAP_BYTES);
        } catch (RuntimeException e) {
            throw new InvalidRequestException(reasonOf(e), e);
        }
    }

    /**
     * Parses the body, on the handler thread.
     *
     * @param entries the result of {@link #check}
     * @throws InvalidRequestException when it does not fit the header's api key and version
     */
    Request decode(RequestContext context, ByteBuffer body, int entries, Request.Responder responder) {
        AbstractRequest parsed;
        try {
            Optional<Kafka4Api> api = Kafka4Api.of(context.header);
            parsed = api.isPresent()
                    ? Kafka4Request.parse(api.get(), context.apiVersion(), body)
                    : LongListParser.parse(context, body, entries);
        } catch (RuntimeException e) {
            throw new InvalidRequestException(reasonOf(e), e);
        }
        if (parsed instanceof ApiVersionsRequest versions && !versions.hasUnsupportedRequestVersion()) {
            remember(versions);
        }
        return new Request(context, parsed, responder);
    }

    private RequestContext contextOf(RequestHeader header) {
        return new RequestContext(
                header,
                connectionId,
                peer.getAddress(),
                Optional.of(peer.getPort()),
                principal,
                listener,
                protocol,
                client,
                privileged);
    }

    private void remember(ApiVersionsRequest versions) {
        if (versions.version() >= 3 && versions.isValid()) {
            setSoftware(new ClientInformation(
                    versions.data().clientSoftwareName(), versions.data().clientSoftwareVersion()));
        }
    }

    private static String reasonOf(RuntimeException e) {
        String reason = "a frame is not a valid request: " + e.getMessage();
        return e.getCause() == null ? reason : reason + " (" + e.getCause().getMessage() + ")";
    }
}
