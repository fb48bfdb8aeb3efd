package io.regent.broker.network.login;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.handler.ssl.NotSslRecordException;
import io.regent.common.AttemptLimit;
import io.regent.common.ExceptionText;
import io.regent.common.Printable;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.network.ListenerName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why the logins of one listener fail, at a bounded rate. Any thread. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    static final int LINES_PER_WINDOW = 20;
    static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_MESSAGE_CHARS = 300;
    private static final int MAX_CAUSES = 4;

    /** Kafka's SCRAM parser quotes a malformed message, which may be the password of a client that speaks PLAIN. */
    private static final Pattern QUOTED_MESSAGE = Pattern.compile("(?<=message format).*", Pattern.DOTALL);

    private final ListenerName listener;
    private final AttemptLimit lines = new AttemptLimit(LINES_PER_WINDOW, TimeUnit.NANOSECONDS.toMillis(WINDOW_NS));

    @GuardedBy("this")
    private long omitted;

    FailureLog(ListenerName listener) {
        this.listener = listener;
    }

    synchronized void report(InetSocketAddress peer, String reason, long nowNs) {
        if (!lines.tryAcquire(TimeUnit.NANOSECONDS.toMillis(nowNs))) {
            omitted++;
            return;
        }
        LOG.info(
                "Failed authentication with {}:{} on listener {}: {}. Closing the connection.{}",
                peer.getAddress().getHostAddress(),
                peer.getPort(),
                listener.value(),
                reason,
                omitted == 0 ? "" : " " + omitted + " earlier failures were not logged.");
        omitted = 0;
    }

    /** The messages of the failure and its causes on one line. They may contain text that the client chose. */
    static String reasonOf(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "the client does not use TLS";
        }
        List<String> messages = new ArrayList<>();
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            String message = printable(ExceptionText.of(cause));
            if (messages.stream().noneMatch(outer -> outer.contains(message))) {
                messages.add(message);
            }
        }
        return String.join(": ", messages);
    }

    static String printable(String message) {
        String head = message.length() > MAX_MESSAGE_CHARS ? message.substring(0, MAX_MESSAGE_CHARS) + "..." : message;
        return Printable.of(QUOTED_MESSAGE.matcher(head).replaceFirst(""));
    }
}
