package io.regent.controller.transport;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Resolves host names for {@code Bootstrap.resolver} without blocking the event loop, as Netty's default resolver does. Each name that
 * is being looked up has a thread, so a slow name delays no other. Literal addresses are resolved at once. Caching is left to the JDK.
 * A connect timeout starts only after the look-up. Any thread.
 */
public final class HostResolver extends AddressResolverGroup<InetSocketAddress> {

    /** Uses the JDK's look-up. It holds no thread while idle, and need not be closed. */
    public static final HostResolver SYSTEM = new HostResolver(InetAddress::getByName);

    /** The most names that are looked up at a time; more than a cluster has nodes. Further look-ups fail. */
    static final int MAX_LOOK_UPS = 1_024;

    /** A blocking look-up. */
    @FunctionalInterface
    public interface LookUp {
        InetAddress addressOf(String host) throws UnknownHostException;
    }

    private final LookUp lookUp;
    private final ThreadFactory threads = new DefaultThreadFactory("host-resolver", true);
    private final Map<String, CompletableFuture<InetAddress>> running = new HashMap<>();

    public HostResolver(LookUp lookUp) {
        this.lookUp = lookUp;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new InetNameResolver(loop) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> promise) {
                complete(promise, host, address -> address);
            }

            @Override
            protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
                complete(promise, host, List::of);
            }
        }.asAddressResolver();
    }

    private <T> void complete(Promise<T> promise, String host, Function<InetAddress, T> result) {
        var unused = addressOf(host).whenComplete((address, failure) -> {
            if (failure == null) {
                promise.trySuccess(result.apply(address));
            } else {
                promise.tryFailure(failure);
            }
        });
    }

    private CompletableFuture<InetAddress> addressOf(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? joinOrStart(host) : CompletableFuture.completedFuture(literal);
    }

    private synchronized CompletableFuture<InetAddress> joinOrStart(String host) {
        CompletableFuture<InetAddress> known = running.get(host);
        if (known != null) {
            return known;
        }
        if (running.size() >= MAX_LOOK_UPS) {
            return CompletableFuture.failedFuture(
                    new UnknownHostException(host + ": " + MAX_LOOK_UPS + " other DNS look-ups are still pending"));
        }
        CompletableFuture<InetAddress> address = new CompletableFuture<>();
        threads.newThread(() -> run(host, address)).start();
        running.put(host, address);
        return address;
    }

    private void run(String host, CompletableFuture<InetAddress> address) {
        try {
            InetAddress found;
            try {
                found = lookUp.addressOf(host);
            } finally {
                finished(host);
            }
            address.complete(found);
        } catch (UnknownHostException | RuntimeException e) {
            address.completeExceptionally(e);
        }
    }

    /** Before the result is published, so that a caller who tries again gets a new look-up. */
    private synchronized void finished(String host) {
        running.remove(host);
    }
}
