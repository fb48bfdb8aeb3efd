package io.regent.it.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;

/** A program that behaves as {@link GroupMembers}, and what it has printed. */
final class MembersProcess implements AutoCloseable {
    private static final String READ = "read ";

    /** Clients notice a hung broker by their request timeouts, of up to a minute. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String group;
    private final Process process;
    private final Set<String> read = ConcurrentHashMap.newKeySet();
    private final AtomicInteger rebalances = new AtomicInteger();
    private final Set<String> otherLines = new CopyOnWriteArraySet<>();

    MembersProcess(String group, List<String> command) throws IOException {
        this.group = group;
        this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader(UTF_8).lines().forEach(this::take));
    }

    private void take(String line) {
        if (line.startsWith(READ)) {
            read.add(line.substring(READ.length()));
        } else if (line.contains("assigned:")) {
            rebalances.incrementAndGet();
        } else {
            otherLines.add(line);
        }
    }

    String group() {
        return group;
    }

    int rebalances() {
        return rebalances.get();
    }

    /** Waits until it has read all these values and has seen so many rebalances; fails at once after a fatal error. */
    void awaitProgress(Set<String> values, int minRebalances) {
        await(group).atMost(TIMEOUT).failFast(this::assertHealthy).untilAsserted(() -> {
            assertThat(Sets.difference(values, read))
                    .as("not read; it printed %s", otherLines)
                    .isEmpty();
            assertThat(rebalances)
                    .as("rebalances; it printed %s", otherLines)
                    .hasValueGreaterThanOrEqualTo(minRebalances);
        });
    }

    void assertHealthy() {
        assertThat(otherLines).as(group).noneMatch(line -> line.contains("FATAL"));
        assertThat(process.isAlive())
                .as("%s runs; it printed %s", group, otherLines)
                .isTrue();
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.toHandle().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
