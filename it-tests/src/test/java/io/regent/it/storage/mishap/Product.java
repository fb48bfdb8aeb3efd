package io.regent.it.storage.mishap;

import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.ReleasedRegent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The brokers that the table compares. */
enum Product {
    KAFKA("kafka"),
    RELEASED("released"),
    THIS_BUILD("this");

    private static final int[] BROKERS = IntStream.rangeClosed(1, 3).toArray();

    private final String label;

    Product(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    /** Whether it scans its logs, reports damage and repairs it. */
    boolean noticesDamage() {
        return this != KAFKA;
    }

    /** Returns a source of launchers, after it has unpacked a release below this directory if it needs one. */
    Supplier<MixedLauncher> install(Path directory) throws IOException, InterruptedException {
        return switch (this) {
            case KAFKA -> () -> new MixedLauncher().kafka("kafka-3.9", BROKERS);
            case RELEASED -> installed(ReleasedRegent.unpack(directory));
            case THIS_BUILD -> MixedLauncher::new;
        };
    }

    private static Supplier<MixedLauncher> installed(Path jars) {
        return () -> {
            MixedLauncher launcher = new MixedLauncher();
            IntStream.of(BROKERS).forEach(broker -> launcher.installedRegent(jars, broker));
            return launcher;
        };
    }
}
