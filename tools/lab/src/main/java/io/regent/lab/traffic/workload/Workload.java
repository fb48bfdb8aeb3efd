package io.regent.lab.traffic.workload;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.admin.common.Units;
import io.regent.common.Printable;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.record.CompressionType;

/** The loads with which brokers are measured. Workloads that share a cluster run in this order. */
public enum Workload {
    SMALL_1(Kind.PRODUCE, Writes.SMALL, Setup.ONE, 5_000),
    ACKS_ONE_1(Kind.PRODUCE, Writes.SMALL_ACKS_ONE, Setup.ONE, 5_000),
    NO_WAIT_1(Kind.PRODUCE, Writes.SMALL_ACKS_ONE, Setup.ONE, 5_000),
    LARGE_1(Kind.PRODUCE, Writes.large(CompressionType.NONE), Setup.ONE, 600),
    LZ4_1(Kind.PRODUCE, Writes.large(CompressionType.LZ4), Setup.ONE, 600),
    ZSTD_1(Kind.PRODUCE, Writes.large(CompressionType.ZSTD), Setup.ONE, 600),
    WIDE_1(Kind.PRODUCE, Writes.WIDE, Setup.ONE, 300),
    CATCH_UP(Kind.CATCH_UP, Writes.BACKLOG, Setup.ONE, 200),
    TAIL(Kind.TAIL, Writes.SCATTERED, Setup.ONE, 200),
    SMALL_3(Kind.PRODUCE, Writes.SMALL, Setup.THREE, 1_500),
    ACKS_ONE_3(Kind.PRODUCE, Writes.SMALL_ACKS_ONE, Setup.THREE, 1_500),
    NO_WAIT_3(Kind.PRODUCE, Writes.SMALL_ACKS_ONE, Setup.THREE, 1_500),
    SINGLE_3(Kind.PRODUCE, Writes.single(1), Setup.THREE, 400),
    LARGE_3(Kind.PRODUCE, Writes.large(CompressionType.NONE), Setup.THREE, 300),
    SPARSE_3(Kind.PRODUCE, Writes.single(1_000), Setup.THREE, 100),
    WIDE_3(Kind.PRODUCE, Writes.WIDE, Setup.THREE, 40),
    PRODUCER_PERFORMANCE(Kind.PRODUCER_TOOL, Writes.KILOBYTES, Setup.THREE, 0),
    CONSUMER_PERFORMANCE(Kind.CONSUMER_TOOL, Writes.KILOBYTES, Setup.THREE, 0),
    TLS_SMALL(Kind.PRODUCE, Writes.SMALL, Setup.SECURED, 3_000),
    TLS_LARGE(Kind.PRODUCE, Writes.large(CompressionType.NONE), Setup.SECURED, 400),
    TLS_CATCH_UP(Kind.CATCH_UP, Writes.BACKLOG, Setup.SECURED, 100),
    TLS_TAIL(Kind.TAIL, Writes.SCATTERED, Setup.SECURED, 200),
    OPENMESSAGING(Kind.MESSAGING, Writes.messages(1), Setup.THREE, 5_000),
    IDLE(Kind.IDLE, Writes.single(2_000), Setup.THREE, 0);

    /** The workload names for the help text, whose annotation requires a constant. */
    public static final String NAMES = "small-1, acks-one-1, no-wait-1, large-1, lz4-1, zstd-1, wide-1, catch-up, tail,"
            + " small-3, acks-one-3, no-wait-3, single-3, large-3, sparse-3, wide-3,"
            + " producer-performance, consumer-performance, tls-small, tls-large, tls-catch-up, tls-tail, openmessaging, idle";

    private static final String ALL = "all";

    enum Kind {
        PRODUCE("request"),
        CATCH_UP("Fetch of 1 MB"),
        TAIL("delivered record"),
        PRODUCER_TOOL("record"),
        CONSUMER_TOOL("record"),
        MESSAGING("record"),
        IDLE("");

        /** The unit of work that is counted. */
        final String unit;

        Kind(String unit) {
            this.unit = unit;
        }

        boolean isTool() {
            return this == PRODUCER_TOOL || this == CONSUMER_TOOL;
        }
    }

    /** A cluster. Each partition has a replica on each broker. */
    record Setup(int brokers, boolean secure) {
        static final Setup ONE = new Setup(1, false);
        static final Setup THREE = new Setup(3, false);
        static final Setup SECURED = new Setup(1, true);
    }

    final Kind kind;

    @SuppressWarnings("ImmutableEnumChecker") // The record is immutable.
    final Writes writes;

    @SuppressWarnings("ImmutableEnumChecker") // The record is immutable.
    final Setup setup;

    /**
     * Requests a second at which the latency is measured: about a third of what Kafka sustains on two cores. 0 if it
     * has no pace. For Java clients, which form their own requests, it counts records.
     */
    final int pace;

    Workload(Kind kind, Writes writes, Setup setup, int pace) {
        this.kind = kind;
        this.writes = writes;
        this.setup = setup;
        this.pace = pace;
    }

    /** @throws CommandFailure if a name is unknown */
    public static Set<Workload> named(List<String> names) {
        Set<Workload> chosen = EnumSet.noneOf(Workload.class);
        for (String name : names) {
            if (matching(name).isEmpty()) {
                throw new CommandFailure("there is no workload '" + Printable.of(name) + "'; choose " + ALL
                        + ", or from " + NAMES + Nearest.hint(name, choices()));
            }
            chosen.addAll(matching(name));
        }
        return chosen;
    }

    /** The words that {@link #named} takes. */
    public static List<String> choices() {
        return Splitter.on(", ").splitToList(ALL + ", " + NAMES);
    }

    private static List<Workload> matching(String name) {
        return Stream.of(values())
                .filter(each -> name.equals(ALL) || name.equals(each.label()))
                .toList();
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether {@link FloorServer} can run this workload. It does not support TLS, acks=1 or the reading of files. */
    boolean hasFloor() {
        return (kind == Kind.PRODUCE || kind == Kind.MESSAGING) && !setup.secure() && !writes.acksOne();
    }

    /** Whether the brokers run this workload with {@link AcksOneWait} turned off. */
    boolean disablesWait() {
        return this == NO_WAIT_1 || this == NO_WAIT_3;
    }

    String description() {
        String partitions = Units.count(writes.partitions(), "partition");
        String what = switch (kind) {
            case PRODUCE -> writes.description();
            case CATCH_UP -> "one consumer reads old batches of 64 KB";
            case TAIL ->
                BrokerLoad.CONSUMERS + " consumers follow " + BrokerLoad.FOLLOWED + " of " + partitions
                        + " each, while " + pace + " records a second are written";
            case PRODUCER_TOOL -> "Kafka's ProducerPerformance, records of 1,000 B";
            case CONSUMER_TOOL -> "Kafka's ConsumerPerformance, records of 1,000 B";
            case MESSAGING -> "a Java producer and a consumer group, keyed records of 1 KB for " + partitions;
            case IDLE -> partitions + " without clients";
        };
        return what + "; " + Units.count(setup.brokers(), "replica") + (setup.secure() ? "; TLS" : "")
                + (disablesWait() ? "; " + AcksOneWait.KEY + "=false" : "");
    }
}
