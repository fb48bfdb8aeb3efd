package io.regent.common.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Gives {@link SystemLookUp} the resolver that stands behind the JDK's cache. The JDK hands that resolver only to a
 * provider, so this class is registered as one. It passes every call on unchanged, to the next provider on the class
 * path or else to the JDK's own resolver. All other code in the JVM gets the same results and the same cache as without
 * it. Any thread.
 */
public final class ResolverTap extends InetAddressResolverProvider {

    private static volatile Optional<HostResolver.LookUp> uncached = Optional.empty();

    /** The JVM's resolver; empty before the JVM's first look-up, and if the JVM has not chosen this provider. */
    static Optional<HostResolver.LookUp> uncached() {
        return uncached;
    }

    @Override
    public String name() {
        return "Regent's pass-through";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        // Another class loader may have a copy of this class, so the names are compared.
        return new PassThrough(ServiceLoader.load(InetAddressResolverProvider.class).stream()
                .filter(provider -> !provider.type().getName().equals(ResolverTap.class.getName()))
                .findFirst()
                .map(provider -> provider.get().get(configuration))
                .orElseGet(configuration::builtinResolver));
    }

    /** Learns from a call which address families the JVM wants, since the JDK offers no other way to find out. */
    private record PassThrough(InetAddressResolver next) implements InetAddressResolver {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
            uncached = Optional.of(name -> next.lookupByName(name, policy).toList());
            return next.lookupByName(host, policy);
        }

        @Override
        public String lookupByAddress(byte[] address) throws UnknownHostException {
            return next.lookupByAddress(address);
        }
    }
}
