package io.regent.it.storage.mishap;

import io.regent.it.storage.mishap.Outcome.Fact;
import io.regent.it.storage.mishap.Outcome.Reading;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Holds this build's outcome of a row against what was written, and against the outcomes of the other products. Pure.
 */
record Comparison(Row row, Map<Product, Outcome> outcomes) {
    private static final int EXTRA_WAIT_SECONDS = 35;

    /** Lists the rules that the row breaks. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        if (outcomes.containsKey(Product.THIS_BUILD)) {
            found.addAll(faultsOf("Java's consumer", ours().java()));
            found.addAll(faultsOf("librdkafka", ours().librdkafka()));
        }
        if (outcomes.size() < Product.values().length) {
            found.add("only " + outcomes.keySet() + " have an outcome");
        } else {
            found.addAll(costsOf("Java's consumer", Outcome::java));
            found.addAll(costsOf("librdkafka", Outcome::librdkafka));
            found.addAll(outages());
            found.addAll(losses());
            found.addAll(hiddenGaps());
        }
        return found.stream().map(text -> "row " + row.title() + ": " + text).toList();
    }

    private Outcome ours() {
        return outcomes.get(Product.THIS_BUILD);
    }

    /** Returns the outcome of Kafka, which does not look for damage. */
    private Outcome kafkas() {
        return outcomes.get(Product.KAFKA);
    }

    /**
     * Lists how a reading differs from what was written. A consumer may lack only records that no replica keeps and a
     * broker has given up, unless it waits before them with a finding.
     */
    private List<String> faultsOf(String client, Reading reading) {
        List<String> found = new ArrayList<>();
        if (reading.wrong() > 0) {
            found.add("%s gets %d wrong records".formatted(client, reading.wrong()));
        }
        BitSet skipped = new BitSet();
        IntStream.range(0, row.waits() ? reading.records().length() : Content.RECORDS)
                .filter(record ->
                        row.content().requires(record) && !reading.records().get(record))
                .filter(record -> !ours().has(Fact.GIVEN_UP) || ours().kept().get(record))
                .forEach(skipped::set);
        if (!skipped.isEmpty()) {
            found.add(
                    "%s misses %d records from %d on".formatted(client, skipped.cardinality(), skipped.nextSetBit(0)));
        }
        if (reading.reachedEnd() == row.waits()) {
            found.add(client + (row.waits() ? " does not wait" : " does not reach the end"));
        } else if (row.waits() && !ours().has(Fact.REPORTED)) {
            found.add(client + " waits without a finding");
        } else if (row.waits() && !ours().has(Fact.UNBLOCKED)) {
            found.add(client + " still waits after the commands that health prints");
        }
        return found;
    }

    private List<String> costsOf(String client, Function<Outcome, Reading> reading) {
        Reading ours = reading.apply(ours());
        Reading kafkas = reading.apply(kafkas());
        List<String> found = new ArrayList<>();
        if (!row.waits() && ours.amount() < kafkas.amount()) {
            found.add("%s gets %d records instead of %d".formatted(client, ours.amount(), kafkas.amount()));
        }
        if (!row.waits() && ours.seconds() > kafkas.seconds() + EXTRA_WAIT_SECONDS) {
            found.add("%s waits %d s instead of %d s".formatted(client, ours.seconds(), kafkas.seconds()));
        }
        return found;
    }

    private List<String> outages() {
        List<String> found = new ArrayList<>();
        if (isOnlyOurs(Fact.NO_WRITES) && !row.has(Exemption.FOLLOWER_AT_GAP)) {
            found.add("writes are refused");
        }
        if (isOnlyOurs(Fact.ENDED)) {
            found.add("a broker has ended");
        }
        return found;
    }

    private boolean isOnlyOurs(Fact fact) {
        return ours().has(fact) && !kafkas().has(fact);
    }

    private List<String> losses() {
        if (row.has(Exemption.REMOVED_WHILE_OPEN)) {
            return List.of();
        }
        if (row.waits()) {
            return lossOf("keeps", Outcome::kept);
        }
        return Stream.of(
                        lossOf("keeps", Outcome::kept),
                        lossOf(
                                "delivers to Java's consumer",
                                outcome -> outcome.java().records()),
                        lossOf(
                                "delivers to librdkafka",
                                outcome -> outcome.librdkafka().records()))
                .flatMap(List::stream)
                .toList();
    }

    private List<String> lossOf(String verb, Function<Outcome, BitSet> records) {
        BitSet lost = (BitSet) records.apply(outcomes.get(Product.RELEASED)).clone();
        lost.andNot(records.apply(ours()));
        return lost.isEmpty()
                ? List.of()
                : List.of("only the last release %s %d records between %d and %d"
                        .formatted(verb, lost.cardinality(), lost.nextSetBit(0), lost.length() - 1));
    }

    private List<String> hiddenGaps() {
        boolean isHidden = outcomes.get(Product.RELEASED).has(Fact.REPORTED)
                && Stream.of(Fact.REPORTED, Fact.WHOLE, Fact.GIVEN_UP).noneMatch(ours()::has);
        return isHidden
                ? List.of("a gap that the last release reports is not reported, repaired or given up")
                : List.of();
    }
}
