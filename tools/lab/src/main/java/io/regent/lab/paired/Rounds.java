package io.regent.lab.paired;

import com.google.common.collect.Comparators;
import io.regent.lab.node.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Moves the load between parties that all keep running. One party has the load at a time, on the calling thread. */
public final class Rounds {
    /** The usual length of a slice: long against a request, and short against the changes of a machine's speed. */
    public static final Duration SLICE = Duration.ofMillis(300);

    private static final Duration WARM_UP_SLICE = Duration.ofSeconds(1);

    /** A party is warm when its compilers use less than this share of its processor time, in two slices in a row. */
    private static final double WARM_PERCENT = 1;

    private static final int WARM_SLICES = 2;

    /** Servers are quiet when they use less than {@link #QUIET_USE} within this time. */
    private static final Duration QUIET_TIME = Duration.ofMillis(10);

    private static final Duration QUIET_USE = Duration.ofMillis(1);

    /** Servers that never become quiet are looked at this often, so that they cost no more time than a slice. */
    private static final int QUIET_CHECKS = 30;

    private Rounds() {}

    /**
     * Gives slices to each party until its compilers are nearly quiet, or about until the limit, which is for all
     * parties together. Returns for how long each party had the load, by its name.
     */
    public static Map<String, Duration> warmUp(List<Party> parties, Duration limit) {
        long startNanos = System.nanoTime();
        Map<String, Duration> loaded = new LinkedHashMap<>();
        Map<Party, Integer> cold = new LinkedHashMap<>();
        for (Party party : parties) {
            loaded.put(party.name(), Duration.ZERO);
            cold.put(party, 0);
        }
        while (!cold.isEmpty()) {
            Duration left = limit.minusNanos(System.nanoTime() - startNanos);
            Duration slice = Comparators.min(WARM_UP_SLICE, left.dividedBy(cold.size()));
            if (slice.compareTo(QUIET_TIME) < 0) {
                break;
            }
            // Compilers run while other parties have the load, so a party is judged by the whole round.
            Map<Party, CpuTime> starts = new LinkedHashMap<>();
            cold.keySet().forEach(party -> starts.put(party, party.clock().get()));
            for (Party party : cold.keySet()) {
                var _ = party.work().prepare();
                var _ = party.work().run(slice);
                loaded.merge(party.name(), slice, Duration::plus);
            }
            cold.replaceAll((party, warm) -> isWarm(party.clock().get(), starts.get(party)) ? warm + 1 : 0);
            cold.values().removeIf(warm -> warm == WARM_SLICES);
        }
        return loaded;
    }

    /** Compilers that have never used any time are not visible, so only the limit ends their warm-up. */
    private static boolean isWarm(CpuTime now, CpuTime start) {
        return now.compilerNanos() > 0 && now.since(start).compilerPercent() < WARM_PERCENT;
    }

    /** Returns the even number of rounds, at least two, in which a party has the load for about this time. */
    public static int filling(Duration time, Duration slice) {
        return 2 * Math.max(1, Math.round(time.toMillis() / (2f * slice.toMillis())));
    }

    /**
     * Gives each party one slice in each round, and returns the slices by the party's name. The order reverses from
     * round to round, so an even number of rounds favours nobody.
     */
    public static Map<String, Slices> measure(List<Party> parties, int rounds, Duration slice) {
        List<Account> accounts = parties.stream().map(Account::new).toList();
        parties.forEach(Rounds::awaitQuiet);
        for (int round = 0; round < rounds; round++) {
            for (Account account : round % 2 == 0 ? accounts : accounts.reversed()) {
                account.run(slice);
            }
        }
        Map<String, Slices> slices = new LinkedHashMap<>();
        for (Account account : accounts) {
            account.chargeLastSlice();
            slices.put(account.party.name(), new Slices(account.slices));
        }
        return slices;
    }

    /** Waits, within a bound, until the party's servers leave the cores to the next party. */
    private static void awaitQuiet(Party party) {
        for (int check = 0; check < QUIET_CHECKS; check++) {
            CpuTime before = party.clock().get();
            Waiting.pause(QUIET_TIME);
            if (party.clock().get().since(before).totalNanos() < QUIET_USE.toNanos()) {
                return;
            }
        }
    }

    /** The slices of a party so far. The last one gets its processor time when the next one begins. */
    private static final class Account {
        private final Party party;
        private final List<Slice> slices = new ArrayList<>();
        private CpuTime start = CpuTime.NONE;

        Account(Party party) {
            this.party = party;
        }

        void run(Duration time) {
            chargeLastSlice();
            if (party.work().prepare()) {
                awaitQuiet(party);
                start = party.clock().get();
            }
            long startNanos = System.nanoTime();
            long operations = party.work().run(time);
            slices.add(new Slice(operations, System.nanoTime() - startNanos, CpuTime.NONE));
            awaitQuiet(party);
        }

        void chargeLastSlice() {
            CpuTime now = party.clock().get();
            if (!slices.isEmpty()) {
                slices.add(slices.removeLast().plus(new Slice(0, 0, now.since(start))));
            }
            start = now;
        }
    }
}
