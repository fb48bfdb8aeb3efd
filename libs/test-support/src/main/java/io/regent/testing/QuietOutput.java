package io.regent.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints one line for each test class and for each failed test, and what the class has printed only if one of its tests
 * failed. All that it printed is kept in a file in any case.
 *
 * <p>Works where {@value #DIRECTORY} names the directory for those files, as it does in a build by Maven. Elsewhere, as
 * in an IDE or under {@code bin/test}, everything is printed as it comes.
 *
 * <p>The {@link ProcessorTime} of each class is appended to the file that {@value #TIMES} names, and the reason for
 * each skipped test to the file that {@value #SKIPPED} names. The build ends with a summary of both.
 */
public final class QuietOutput implements TestExecutionListener {

    static final String DIRECTORY = "regent.test.output";
    static final String TIMES = "regent.test.times";
    static final String SKIPPED = "regent.test.skipped";

    /** The end of a long log says why a test failed; the file has the rest. */
    private static final int MAX_LINES = 1_000;

    private final Optional<Path> directory = pathIn(DIRECTORY);

    /** The outermost class that is running, or null. */
    private TestIdentifier current;

    private PrintStream out;
    private PrintStream err;
    private Path file;
    private String name = "";
    private long startNanos;
    private ProcessorTime startTime;
    private int run;
    private int skipped;
    private final List<String> failures = new ArrayList<>();
    private final Set<String> skipReasons = new TreeSet<>();

    private static Optional<Path> pathIn(String property) {
        return Optional.ofNullable(System.getProperty(property))
                .filter(value -> !value.isEmpty())
                .map(Path::of);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (directory.isEmpty() || current != null || !(test.getSource().orElse(null) instanceof ClassSource source)) {
            return;
        }
        startNanos = System.nanoTime();
        startTime = ProcessorTime.now();
        run = 0;
        skipped = 0;
        failures.clear();
        skipReasons.clear();
        current = test;
        name = source.getClassName();
        out = System.out;
        err = System.err;
        try {
            file = Files.createDirectories(directory.get()).resolve(name + ".txt");
            PrintStream kept = new PrintStream(
                    new BufferedOutputStream(Files.newOutputStream(file)), true, StandardCharsets.UTF_8);
            System.setOut(kept);
            System.setErr(kept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        // A class that is skipped as a whole is never started.
        executionStarted(test);
        skipped++;
        skipReasons.add(reason);
        if (test.equals(current)) {
            finishClass();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest()) {
            run++;
        }
        if (result.getStatus() == Status.FAILED) {
            failures.add(nameOf(test)
                    + result.getThrowable()
                            .map(thrown -> FailureLine.of(name, thrown))
                            .orElse(""));
            // Into what is kept, among what the test printed.
            System.out.println(test.getDisplayName() + " failed:");
            result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(System.out));
        } else if (result.getStatus() == Status.ABORTED) {
            skipped++;
            result.getThrowable().map(Throwable::getMessage).ifPresent(skipReasons::add);
        }
        if (test.equals(current)) {
            finishClass();
        }
    }

    /** The method without its parameters, and the number of the invocation if it has several. */
    private static String nameOf(TestIdentifier test) {
        return test.getLegacyReportingName().replaceAll("\\(.*\\)", "");
    }

    private void finishClass() {
        PrintStream kept = System.out;
        System.setOut(out);
        System.setErr(err);
        current = null;
        kept.close();
        if (run + skipped + failures.size() == 0) {
            return;
        }
        String times = times(ProcessorTime.now().since(startTime), Duration.ofNanos(System.nanoTime() - startNanos));
        // In one piece: printf writes field by field, and a server that is still stopping would log in between.
        System.out.print(String.format(
                "%s %s %4d tests%s  %s%n",
                failures.isEmpty() ? "ok    " : "FAILED",
                times,
                run,
                skipped > 0 ? ", " + skipped + " skipped" : "",
                name));
        skipReasons.forEach(reason -> System.out.println("       skipped: " + reason));
        failures.forEach(failure -> System.out.println("       failed test: " + failure));
        if (!failures.isEmpty()) {
            printKept();
        }
        pathIn(TIMES).ifPresent(list -> append(list, times + "  " + name));
        pathIn(SKIPPED).ifPresent(list -> skipReasons.forEach(reason -> append(list, name + ": " + reason)));
    }

    /** The first number has a fixed width, so that sorting such lines as text sorts them by processor time. */
    private static String times(ProcessorTime used, Duration elapsed) {
        return String.format(
                Locale.ROOT,
                "%6.1f s CPU (%5.1f own, %6.1f children) in %5.1f s",
                seconds(used.total()),
                seconds(used.own()),
                seconds(used.children()),
                seconds(elapsed));
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1_000.0;
    }

    private static void append(Path list, String line) {
        try {
            Files.createDirectories(list.getParent());
            Files.writeString(list, line + System.lineSeparator(), CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void printKept() {
        try {
            List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            int from = Math.max(0, lines.size() - MAX_LINES);
            System.out.println("What " + name + " printed" + (from > 0 ? ", its last " + MAX_LINES + " lines" : "")
                    + " (all of it is in " + file + "):");
            lines.subList(from, lines.size()).forEach(System.out::println);
        } catch (IOException e) {
            System.out.println("What " + name + " printed could not be read: " + e);
        }
    }
}
