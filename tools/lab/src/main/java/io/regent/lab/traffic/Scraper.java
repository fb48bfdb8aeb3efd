package io.regent.lab.traffic;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.RegentConfigs;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.local.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads a broker's {@code /metrics} each second, as a Prometheus server would. Started and closed by one thread. */
final class Scraper implements AutoCloseable {
    private final String address;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private ScheduledFuture<?> scrapes;

    Scraper() {
        try {
            address = "127.0.0.1:" + FreePorts.free(1).getFirst();
        } catch (IOException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    /** Starts a cluster of one broker with these settings and an admin listener, and begins to read from it. */
    OwnCluster start(DrilledSystem system, boolean secure, Map<String, String> settings, Consumer<String> progress) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(RegentConfigs.ADMIN_LISTENER_CONFIG, address);
        OwnCluster cluster = system.start(new ClusterShape(1, 1, 1, false, false, secure, all, false), progress);
        scrapes = timer.scheduleAtFixedRate(this::scrape, 0, 1, TimeUnit.SECONDS);
        return cluster;
    }

    private void scrape() {
        try (InputStream in =
                URI.create("http://" + address + "/metrics").toURL().openStream()) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @throws CommandFailure when a scrape has failed: the figures then do not show what scrapes cost */
    @Override
    public void close() {
        boolean failed = scrapes != null && scrapes.isDone();
        timer.shutdownNow();
        if (failed) {
            throw new CommandFailure(
                    "a scrape failed: " + scrapes.exceptionNow().getMessage());
        }
    }
}
