package io.regent.it.storage.mishap;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.common.base.Splitter;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.ReadErrors;
import io.regent.it.host.ColdJvms;
import io.regent.testing.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link MishapTable} on Kafka 3.9.2, the last release and this build, and compares the outcomes.
 *
 * <p>{@code -Dmishaps.systems=kafka,released,this} selects what runs, and the others contribute their outcomes of an
 * earlier run. {@code -Dmishaps.rows=2,13,all_stop} selects rows by their numbers or scenes.
 *
 * <p>Files are removed, emptied, copied back, moved or edited, or cannot be read for some seconds. Java's consumer and
 * librdkafka read each row. On this build they must get exactly what was written, except for records that no replica
 * has and a broker has given up. They must get no less than on Kafka, and wait at most 35 s longer. In the rows that
 * need an operator, they must wait with a finding instead, until the commands that {@code regent health} prints have
 * run. The other exemptions are limits that docs/reference/guarantees.md names.
 *
 * <p>No row may lose a record that the last release keeps, or hide a gap that the last release reports. Each system
 * takes about four minutes. {@code it-tests/target/mishaps} keeps the outcomes, the printed table and the brokers'
 * logs.
 */
@Tag("long")
@Tag("alone")
@ColdJvms
class MishapTableIT {
    private static final Path OUTPUT = Path.of("target", "mishaps");

    /** Scenes wait side by side, but only this many start brokers and fill topics at a time. */
    private final Semaphore busyScenes = new Semaphore(2, true);

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void consumersGetWhatWasWrittenOrWaitWithAFinding() throws Exception {
        Programs.require("kcat");
        List<Row> rows = MishapTable.ROWS.stream()
                .filter(row -> isSelected("mishaps.rows", Integer.toString(row.number()))
                        || isSelected("mishaps.rows", nameOf(row.scene())))
                .toList();
        assertThat(rows).as("the selected rows").isNotEmpty();
        Map<Product, Results> results = new EnumMap<>(Product.class);
        for (Product product : Product.values()) {
            results.put(product, new Results(Files.createDirectories(OUTPUT).resolve(product.label() + ".tsv")));
            if (isSelected("mishaps.systems", product.label())) {
                run(product, rows, results.get(product));
            }
        }

        List<Comparison> comparisons =
                rows.stream().map(row -> compare(row, results)).toList();
        String table = Report.of(comparisons);
        Files.writeString(OUTPUT.resolve("table.txt"), table);
        System.out.println(table);
        List<String> violations =
                comparisons.stream().flatMap(each -> each.violations().stream()).toList();
        assertThat(violations)
                .withFailMessage(
                        "The brokers' logs are in %s.%n%s", OUTPUT.toAbsolutePath(), String.join("\n", violations))
                .isEmpty();
    }

    private static boolean isSelected(String property, String name) {
        String selection = System.getProperty(property);
        return selection == null || Splitter.on(',').splitToList(selection).contains(name);
    }

    private static String nameOf(Scene scene) {
        return scene.name().toLowerCase(Locale.ROOT);
    }

    private static Comparison compare(Row row, Map<Product, Results> results) {
        Map<Product, Outcome> outcomes = new EnumMap<>(Product.class);
        results.forEach((product, stored) -> stored.of(row).ifPresent(outcome -> outcomes.put(product, outcome)));
        return new Comparison(row, outcomes);
    }

    private void run(Product product, List<Row> rows, Results results) throws Exception {
        results.forget(rows);
        Supplier<MixedLauncher> launchers = product.install(directory);
        // The clients would log each failed fetch, and each attempt to reach a stopped broker.
        Logger clients = (Logger) LoggerFactory.getLogger("org.apache.kafka");
        Level level = clients.getLevel();
        clients.setLevel(Level.OFF);
        List<Future<?>> scenes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (List<Row> ofScene : rows.stream()
                    .collect(groupingBy(Row::scene, TreeMap::new, toList()))
                    .values()) {
                MixedLauncher launcher = launchers.get();
                busyScenes.acquire();
                scenes.add(threads.submit(() -> {
                    results.add(play(product, launcher, ofScene));
                    return null;
                }));
            }
        } finally {
            clients.setLevel(level);
        }
        for (Future<?> scene : scenes) {
            scene.get();
        }
    }

    /** Plays one scene, and releases its permit of {@link #busyScenes} once the mishaps have happened. */
    private Map<Row, Outcome> play(Product product, MixedLauncher launcher, List<Row> rows) throws Exception {
        Scene scene = rows.getFirst().scene();
        Path relative = Path.of(product.label(), nameOf(scene));
        boolean isBusy = true;
        try {
            Path home = Files.createDirectories(directory.resolve(relative));
            ReadErrors readErrors = new ReadErrors(home);
            if (SceneRun.hasReadErrors(rows)) {
                launcher.jvmOptions(List.of(readErrors.jvmOption()));
            }
            try (SceneCluster cluster = new SceneCluster(scene, product, launcher, OUTPUT.resolve(relative))) {
                Consumers consumers = cluster.open(home);
                SceneRun run = new SceneRun(rows, product, cluster, readErrors, home);
                run.causeMishaps();
                isBusy = false;
                busyScenes.release();
                return run.observe(consumers);
            }
        } catch (Exception | AssertionError e) {
            // Only the first failed scene becomes the test's failure.
            System.out.println("The scene " + relative + " has failed: " + e);
            throw e;
        } finally {
            if (isBusy) {
                busyScenes.release();
            }
        }
    }
}
