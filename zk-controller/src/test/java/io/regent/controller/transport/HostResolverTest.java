package io.regent.controller.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostResolverTest {

    private static final int PATIENT_S = 30;

    private final EventExecutor loop = new DefaultEventExecutor();
    private final CountDownLatch slowNameServer = new CountDownLatch(1);
    private final List<String> lookedUp = new CopyOnWriteArrayList<>();
    private final HostResolver resolver = new HostResolver(host -> {
        lookedUp.add(host);
        if (host.equals("slow")) {
            Uninterruptibles.awaitUninterruptibly(slowNameServer);
            throw new UnknownHostException(host);
        }
        return InetAddress.getLoopbackAddress();
    });

    @AfterEach
    void stop() {
        slowNameServer.countDown();
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private Future<InetSocketAddress> resolve(String host) throws Exception {
        AtomicReference<Future<InetSocketAddress>> address = new AtomicReference<>();
        loop.submit(() ->
                        address.set(resolver.getResolver(loop).resolve(InetSocketAddress.createUnresolved(host, 9092))))
                .get(PATIENT_S, TimeUnit.SECONDS);
        return address.get();
    }

    @Test
    void aSlowNameDelaysNeitherTheEventLoopNorOtherNames() throws Exception {
        Future<InetSocketAddress> slow = resolve("slow");

        assertThat(resolve("quick").get(PATIENT_S, TimeUnit.SECONDS))
                .isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9092));
        assertThat(slow.isDone()).isFalse();
        slowNameServer.countDown();
        assertThat(slow.await(PATIENT_S, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void concurrentLookUpsOfANameAreSharedAndAFailureIsNotKept() throws Exception {
        List<Future<InetSocketAddress>> both = List.of(resolve("slow"), resolve("slow"));
        slowNameServer.countDown();
        for (Future<InetSocketAddress> each : both) {
            assertThat(each.await(PATIENT_S, TimeUnit.SECONDS)).isTrue();
            assertThat(each.cause()).isInstanceOf(UnknownHostException.class);
        }
        assertThat(lookedUp).containsExactly("slow");

        assertThat(resolve("slow").await(PATIENT_S, TimeUnit.SECONDS)).isTrue();
        assertThat(lookedUp).containsExactly("slow", "slow");
    }

    @Test
    void aLiteralAddressNeedsNoLookUp() throws Exception {
        assertThat(resolve("127.0.0.1").isSuccess()).isTrue();
        assertThat(resolve("::1").isSuccess()).isTrue();
        assertThat(lookedUp).isEmpty();
    }
}
