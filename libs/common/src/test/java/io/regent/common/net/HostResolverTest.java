package io.regent.common.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostResolverTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    private final Map<String, List<String>> zone = new ConcurrentHashMap<>();
    private final Map<String, CountDownLatch> hanging = new ConcurrentHashMap<>();
    private final List<String> lookedUp = new CopyOnWriteArrayList<>();
    private final HostResolver resolver = new HostResolver(host -> {
        lookedUp.add(host);
        Uninterruptibles.awaitUninterruptibly(hanging.getOrDefault(host, new CountDownLatch(0)));
        List<String> addresses = zone.get(host);
        if (addresses == null) {
            throw new UnknownHostException(host);
        }
        return addresses.stream().map(InetAddresses::forString).toList();
    });

    @AfterEach
    void answer() {
        hanging.values().forEach(CountDownLatch::countDown);
    }

    private Route route(String host) {
        CompletableFuture<Route> route = resolver.route(host, 9092);
        assertThat(route).succeedsWithin(SOON);
        return route.join();
    }

    /** Resolves the name until it has been looked up twice more, and checks the address each time. */
    private void assertStays(String host, String address) {
        int before = lookedUp.size();
        await().atMost(SOON).until(() -> {
            assertThat(route(host)).hasToString(address);
            return lookedUp.size() >= before + 2;
        });
    }

    @Test
    void aSlowNameDelaysNeitherTheCallerNorOtherNames() {
        hanging.put("slow", new CountDownLatch(1));
        zone.put("quick", List.of("127.0.0.2"));
        CompletableFuture<Route> slow = resolver.route("slow", 9092);

        assertThat(route("quick")).hasToString("127.0.0.2:9092");
        assertThat(slow).isNotDone();
    }

    @Test
    void concurrentLookUpsOfANameAreSharedAndAFailureIsNotKept() {
        hanging.put("late", new CountDownLatch(1));
        List<CompletableFuture<Route>> both = List.of(resolver.route("late", 1), resolver.route("late", 2));
        answer();
        assertThat(both)
                .allSatisfy(each -> assertThat(each)
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withCauseInstanceOf(UnknownHostException.class));
        assertThat(lookedUp).containsExactly("late");

        zone.put("late", List.of("127.0.0.2"));
        await().atMost(SOON).untilAsserted(() -> assertThat(route("late")).hasToString("127.0.0.2:9092"));
    }

    @Test
    void aLiteralAddressNeedsNoLookUp() {
        assertThat(resolver.route("127.0.0.1", 1)).isCompleted();
        assertThat(route("::1")).hasToString("[::1]:9092");
        assertThat(route("::1").isObsolete()).isFalse();
        assertThat(lookedUp).isEmpty();
    }

    @Test
    void aNewAddressIsFoundAndMakesTheOldRouteObsolete() {
        zone.put("pod", List.of("127.0.0.2"));
        Route old = route("pod");
        assertThat(old.isObsolete()).isFalse();

        zone.put("pod", List.of("127.0.0.3"));

        await().atMost(SOON).until(old::isObsolete);
        assertThat(route("pod")).hasToString("127.0.0.3:9092");
    }

    @Test
    void theLastAddressIsKeptWhileLookUpsFail() {
        zone.put("pod", List.of("127.0.0.2"));
        Route first = route("pod");
        zone.clear();

        assertStays("pod", "127.0.0.2:9092");
        assertThat(first.isObsolete()).isFalse();
    }

    @Test
    void theLastAddressIsKeptWhileALookUpHangsAndItsLateResultIsUsed() {
        zone.put("pod", List.of("127.0.0.2"));
        assertThat(route("pod")).hasToString("127.0.0.2:9092");
        hanging.put("pod", new CountDownLatch(1));
        zone.put("pod", List.of("127.0.0.3"));

        await().atMost(SOON).until(() -> route("pod").toString().equals("127.0.0.2:9092") && lookedUp.size() == 2);
        assertThat(route("pod")).hasToString("127.0.0.2:9092");
        assertThat(resolver.route("pod", 9092)).isCompleted();
        assertThat(lookedUp).hasSize(2);

        answer();
        await().atMost(SOON).untilAsserted(() -> assertThat(route("pod")).hasToString("127.0.0.3:9092"));
    }

    @Test
    void quickRetriesShareALookUp() {
        zone.put("pod", List.of("127.0.0.2"));
        long startNanos = System.nanoTime();
        for (int attempt = 0; attempt < 1_000; attempt++) {
            route("pod").failed();
        }
        long tookMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        assertThat((long) lookedUp.size()).isLessThanOrEqualTo(1 + tookMs / 200);
    }

    @Test
    void allAddressesTakeTurnsAndOneThatWorksIsKept() {
        zone.put("pod", List.of("127.0.0.2", "127.0.0.3", "::1"));
        List<String> tried = new ArrayList<>();
        for (int attempt = 0; attempt < 4; attempt++) {
            Route route = route("pod");
            tried.add(route.toString());
            route.failed();
        }
        assertThat(tried).containsExactly("127.0.0.2:9092", "127.0.0.3:9092", "[::1]:9092", "127.0.0.2:9092");

        route("pod").connected();
        zone.put("pod", List.of("::1", "127.0.0.2", "127.0.0.3"));
        assertStays("pod", "127.0.0.3:9092");
    }

    @Test
    void theTimeoutGrowsWithTimeoutsAtOneAddressUntilItAccepts() {
        Route slow = route("127.0.0.2");
        slow.failed();
        List<Long> timeoutsMs = new ArrayList<>();
        for (int attempt = 0; attempt < 4; attempt++) {
            timeoutsMs.add(route("127.0.0.2").timeoutMs(SetupTimeouts.DEFAULT));
            slow.timedOut();
        }
        assertThat(timeoutsMs).containsExactly(2_000L, 4_000L, 8_000L, 10_000L);
        assertThat(route("127.0.0.3").timeoutMs(SetupTimeouts.DEFAULT)).isEqualTo(2_000);

        slow.connected();
        assertThat(slow.timeoutMs(SetupTimeouts.DEFAULT)).isEqualTo(2_000);
    }
}
