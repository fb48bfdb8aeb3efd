package io.regent.it.random;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.regent.it.fixtures.Diagnostics;
import io.regent.it.fixtures.ReleasedRegent;
import io.regent.it.host.ColdJvms;
import io.regent.it.random.BadLuck.Event;
import io.regent.it.random.BadLuck.Kind;
import io.regent.it.random.Situation.Program;
import io.regent.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;
import org.slf4j.LoggerFactory;

/**
 * Real brokers under ordinary bad luck that is drawn from a seed. {@code bin/randomized} runs it for longer, and with
 * other seeds. The package {@link io.regent.it.random} describes the model.
 *
 * <p>Three brokers have two disks each. Disks fill and are enlarged, one machine's clock is wrong, a broker stays away
 * or is replaced, and all stop together.
 *
 * <p>After each event, the partitions that can work must work, and {@code regent health} must name the reason for every
 * refused write. After the repair, no record may be missing, and no warning or alert may remain.
 *
 * <p>Leaders are rebalanced every second, and after each event the elections must end: every partition has to keep its
 * leader epoch for three seconds. That includes times with a full disk, unless a replacement runs, which cannot tell
 * the controller that a successor is short of space.
 *
 * <p>CI plays one round, with Kafka as the replacement. The long level plays ten minutes, also with the last release
 * from {@code dist/build-released}. The disks are tmpfs and the load is light, so the test finds no fault that needs
 * another file system or much data.
 *
 * <p>These options apply:
 *
 * <ul>
 *   <li>{@code -Dseed=N} sets the seed, and {@code -Drandomized.minutes=N} says for how long new rounds begin.
 *   <li>{@code -Drandomized.jars=DIR} runs the brokers from another installation, given the absolute path of its
 *       {@code lib}.
 *   <li>{@code -Drandomized.older.jars=DIR} also draws that installation as a replacement.
 *   <li>{@code -Drandomized.patience.seconds=N} says how long a check waits, by default 240. After a violation, a check
 *       waits 15 seconds.
 * </ul>
 */
@Tag("thorough")
@ColdJvms
class AvailabilityIT {
    /** The first round of this seed has every kind of event, and troubles that overlap, with few starts of brokers. */
    static final long SEED_OF_CI = 5335;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void everyPartitionThatCouldWorkDoesAndHealthTellsTheTruth() throws Exception {
        run(Seeds.first(SEED_OF_CI), Long.getLong("randomized.minutes", 0), givenJars());
    }

    @Test
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void theSameHoldsForManyRoundsAndBesideAnOlderRelease() throws Exception {
        Map<Program, Path> jars = givenJars();
        if (!jars.containsKey(Program.OLDER_RELEASE)) {
            jars.put(Program.OLDER_RELEASE, ReleasedRegent.unpack(directory));
        }
        run(Seeds.first(1), Long.getLong("randomized.minutes", 10), jars);
    }

    private static Map<Program, Path> givenJars() {
        Map<Program, Path> jars = new TreeMap<>();
        Map.of(Program.REGENT, "randomized.jars", Program.OLDER_RELEASE, "randomized.older.jars")
                .forEach((program, key) -> {
                    if (System.getProperty(key) != null) {
                        jars.put(program, Path.of(System.getProperty(key)).toAbsolutePath());
                        assertThat(jars.get(program)).as(key).isDirectoryContaining("glob:**.jar");
                    }
                });
        return jars;
    }

    private void run(long seed, long minutes, Map<Program, Path> jars) throws Exception {
        Journal journal = new Journal();
        BadLuck luck = new BadLuck(
                seed,
                jars.containsKey(Program.OLDER_RELEASE)
                        ? List.of(Program.KAFKA, Program.OLDER_RELEASE)
                        : List.of(Program.KAFKA));
        // The consumers would log each attempt to reach a broker that is away.
        Logger clients = (Logger) LoggerFactory.getLogger("org.apache.kafka");
        Level level = clients.getLevel();
        clients.setLevel(Level.ERROR);
        try (SmallDisks disks = new SmallDisks(directory, seed);
                UnluckyCluster cluster = new UnluckyCluster(directory, disks, jars, journal)) {
            disks.mount();
            try {
                play(cluster, Placement.draw(seed), luck, Duration.ofMinutes(minutes), journal);
            } catch (TestAbortedException skipped) {
                throw skipped;
            } catch (Exception | AssertionError e) {
                String diagnostics = new Diagnostics(cluster.nodes().local())
                        .saveTo(Path.of("target", "randomized", seed + "-availability"));
                throw new AssertionError(
                        "%s%nRepeat with: bin/test 'AvailabilityIT#%s*' -Dseed=%d -Drandomized.minutes=%d%n%s%n%s"
                                .formatted(
                                        e.getMessage(),
                                        jars.containsKey(Program.OLDER_RELEASE) ? "theSame" : "every",
                                        seed,
                                        minutes,
                                        diagnostics,
                                        journal.history()),
                        e);
            }
        } finally {
            clients.setLevel(level);
        }
    }

    /** Plays one round, and begins further ones for this long. */
    private static void play(
            UnluckyCluster cluster, List<Placement> partitions, BadLuck luck, Duration length, Journal journal)
            throws Exception {
        Violations violations = new Violations(journal);
        cluster.start(partitions);
        try (Inspection inspection = new Inspection(cluster, partitions, journal, violations)) {
            inspection.check(Situation.REPAIRED);
            long startNs = System.nanoTime();
            do {
                for (Event event : luck.nextRound()) {
                    journal.note(event.toString());
                    if (event.kind() == Kind.KILL_BROKER) {
                        inspection.writeOnce();
                    }
                    cluster.apply(event, violations);
                    inspection.check(event.after());
                }
                inspection.audit();
            } while (System.nanoTime() - startNs < length.toNanos());
        }
        violations.check();
    }
}
