package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.common.ExceptionText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.utils.Utils;

/** Drives all connections of a load on the calling thread. IO errors are thrown as {@link CommandFailure}. */
final class Driver implements AutoCloseable {
    /** The pace at which each connection sends as soon as it has its response. */
    static final int UNPACED = 0;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);
    private static final long LONGEST_SELECT_MS = 100;

    private final ChannelBuilder builder;
    private final Selector selector;
    private final List<Line> senders = new ArrayList<>();
    private final List<Line> listeners = new ArrayList<>();
    private final LongConsumer counted = this::count;
    private Histogram micros = Tally.newHistogram();
    private long startNanos;

    private static final class Line {
        private final Caller caller;
        private LoadConnection link;
        private boolean busy;

        /** The sender's schedule, or null for a listener. */
        private Schedule schedule;

        Line(Caller caller) {
            this.caller = caller;
        }

        void send(long startNanos) throws IOException {
            busy = true;
            link.send(caller.request(startNanos));
        }
    }

    Driver(ClientSettings settings) {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw failure(e);
        }
        builder = settings.newChannelBuilder();
    }

    /** Adds a connection that shares the pace with the other senders. */
    void addSender(InetSocketAddress address, Caller caller) {
        senders.add(connect(address, caller));
    }

    /** Adds a connection that always has a request waiting. If there are such listeners, only their work is counted. */
    void addListener(InetSocketAddress address, Caller caller) {
        listeners.add(connect(address, caller));
    }

    private Line connect(InetSocketAddress address, Caller caller) {
        try {
            Line line = new Line(caller);
            line.link = LoadConnection.open(address, builder, selector, line);
            return line;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /**
     * Sends for this time or this many requests, and waits for the senders' responses. Requests that were due in time
     * are all sent.
     *
     * @param pace requests a second of all senders together, or {@link #UNPACED}
     */
    Tally run(Duration time, int pace, long maxRequests) {
        micros = Tally.newHistogram();
        startNanos = System.nanoTime();
        long gapNanos = pace == UNPACED ? 0 : TimeUnit.SECONDS.toNanos(1) / pace;
        for (int i = 0; i < senders.size(); i++) {
            senders.get(i).schedule = new Schedule(startNanos + i * gapNanos, senders.size() * gapNanos);
        }
        try {
            for (Line listener : listeners) {
                if (!listener.busy) {
                    listener.send(startNanos);
                }
            }
            long requests = loop(startNanos + time.toNanos(), pace != UNPACED, maxRequests);
            return new Tally(micros.getTotalCount(), requests, System.nanoTime() - startNanos, micros);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private long loop(long endNanos, boolean paced, long maxRequests) throws IOException {
        long requests = 0;
        long lastSendNanos = startNanos;
        while (true) {
            long nowNanos = System.nanoTime();
            long waitNanos = TimeUnit.MILLISECONDS.toNanos(LONGEST_SELECT_MS);
            boolean working = false;
            for (Line line : senders) {
                long dueNanos = paced ? line.schedule.dueNanos() : nowNanos;
                // A server that is far behind its pace would otherwise hold up the run without a bound.
                boolean wanted = requests < maxRequests
                        && dueNanos - endNanos < 0
                        && nowNanos - endNanos < endNanos - startNanos;
                if (!line.busy && wanted) {
                    if (dueNanos - nowNanos <= 0) {
                        line.send(paced ? line.schedule.start(System.nanoTime()) : nowNanos);
                        lastSendNanos = nowNanos;
                        requests++;
                    } else {
                        waitNanos = Math.min(waitNanos, dueNanos - nowNanos);
                    }
                }
                working |= line.busy || wanted;
            }
            if (!working) {
                return requests;
            }
            if (nowNanos - lastSendNanos > RESPONSE_TIMEOUT.toNanos()) {
                throw new IOException("no response within " + RESPONSE_TIMEOUT.toSeconds() + " s");
            }
            receive(Math.ceilDiv(waitNanos, TimeUnit.MILLISECONDS.toNanos(1)));
        }
    }

    /** Serves only the listeners, until the condition holds. Returns false if the response timeout passes first. */
    boolean listenUntil(BooleanSupplier done) {
        long sinceNanos = System.nanoTime();
        try {
            while (!done.getAsBoolean() && System.nanoTime() - sinceNanos < RESPONSE_TIMEOUT.toNanos()) {
                receive(LONGEST_SELECT_MS);
            }
        } catch (IOException e) {
            throw failure(e);
        }
        return done.getAsBoolean();
    }

    private void receive(long timeoutMs) throws IOException {
        selector.select(timeoutMs);
        for (SelectionKey key : selector.selectedKeys()) {
            Line line = (Line) key.attachment();
            ByteBuffer response = line.link.poll();
            if (response == null) {
                continue;
            }
            if (line.schedule == null) {
                line.caller.read(response, counted);
                line.send(System.nanoTime());
            } else {
                line.caller.read(response, listeners.isEmpty() ? counted : uncounted -> {});
                line.schedule.answered(System.nanoTime());
                line.busy = false;
            }
        }
        selector.selectedKeys().clear();
    }

    private void count(long sinceNanos) {
        // Skip records written by an earlier run, because their latency includes the pause between the runs.
        if (sinceNanos - startNanos >= 0) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sinceNanos));
        }
    }

    private static CommandFailure failure(IOException e) {
        return new CommandFailure("a connection of the load failed: " + ExceptionText.withCauses(e), e);
    }

    @Override
    public void close() {
        Stream.concat(senders.stream(), listeners.stream())
                .forEach(line -> Utils.closeQuietly(line.link, "connection"));
        Utils.closeQuietly(selector, "selector");
        builder.close();
    }
}
