package io.regent.broker.plugin;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.AttemptLimit;
import io.regent.common.Printable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what one plug-in throws as an error with the plug-in's name. The rate is bounded, since a broken plug-in fails
 * for every request. An {@link ApiException} is how any plug-in refuses a request, and passes unchanged. Thread-safe.
 */
public final class PluginGuard {
    private static final Logger LOG = LoggerFactory.getLogger(PluginGuard.class);

    private static final long QUIET_MS = 10_000;
    private static final int MAX_MESSAGE_CHARS = 500;

    private final String name;
    private final List<Class<?>> refusals;
    private final AttemptLimit lines = new AttemptLimit(1, QUIET_MS);

    @GuardedBy("this")
    private long omitted;

    /** @param refusals further exceptions that are a regular response of this kind of plug-in */
    public PluginGuard(String key, Class<?> plugin, Class<?>... refusals) {
        this.name = key + "=" + plugin.getName();
        this.refusals = List.of(refusals);
    }

    /** Returns a view of the plug-in that logs each failure, and throws a {@link PluginFailure} in its place. */
    public static <T> T around(String key, Class<T> kind, T plugin, Class<?>... refusals) {
        PluginGuard guard = new PluginGuard(key, plugin.getClass(), refusals);
        return guard.view(kind, plugin, (method, thrown) -> {
            throw new PluginFailure(guard.name, thrown);
        });
    }

    /** What follows a logged failure. It may return normally only for a method without a result. */
    public interface Reaction {
        void to(String method, Throwable thrown) throws Throwable;
    }

    /** Returns a view of the plug-in that logs each failure, and then reacts. */
    @SuppressWarnings("ReferenceEquality") // This is the equals method of a proxy.
    public <T> T view(Class<T> kind, T plugin, Reaction reaction) {
        return kind.cast(Proxy.newProxyInstance(
                kind.getClassLoader(), new Class<?>[] {kind}, (view, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return view == arguments[0];
                    }
                    try {
                        return method.invoke(plugin, arguments);
                    } catch (InvocationTargetException e) {
                        if (!isFailure(e.getCause())) {
                            throw e.getCause();
                        }
                        report(method.getName(), e.getCause());
                        reaction.to(method.getName(), e.getCause());
                        return null;
                    }
                }));
    }

    private boolean isFailure(Throwable thrown) {
        Throwable cause = Errors.maybeUnwrapException(thrown);
        return !(cause instanceof ApiException || cause instanceof OutOfMemoryError)
                && refusals.stream().noneMatch(refusal -> refusal.isInstance(cause));
    }

    /** Logs the exception, unless it is a refusal or another was logged shortly before. */
    public synchronized void report(String method, Throwable thrown) {
        if (!isFailure(thrown)) {
            return;
        }
        if (!lines.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            omitted++;
            return;
        }
        // The message may quote a client that has not logged in, so it is escaped and kept out of the stack trace.
        Throwable cause = Throwables.getRootCause(thrown);
        Throwable origin = new Throwable("origin of the failure");
        origin.setStackTrace(cause.getStackTrace());
        LOG.error(
                "The plug-in {} has failed in {}: {}.{}",
                name,
                method,
                Printable.of(Ascii.truncate(cause.toString(), MAX_MESSAGE_CHARS, "...")),
                omitted == 0 ? "" : " " + omitted + " earlier failures were not logged.",
                origin);
        omitted = 0;
    }
}
