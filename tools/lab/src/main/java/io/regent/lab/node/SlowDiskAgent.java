package io.regent.lab.node;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The part of {@link SlowDisks} that runs in a node's JVM. It is on the boot class path there, so it can use only the
 * JDK.
 *
 * <p>Any thread may call it. Each operation looks at the file of rules, so that a new rule holds at once.
 */
public final class SlowDiskAgent {
    /** The classes of the JDK that are changed. Each has the name of its file in a field {@code path}. */
    static final List<String> FILE_CLASSES =
            List.of("sun.nio.ch.FileChannelImpl", "java.io.FileOutputStream", "java.io.RandomAccessFile");

    static final String RULES = "rules";

    /** Has a line for each completed sync or truncation of a segment: the operation, the size and the path. */
    static final String SIZES = "sizes";

    private static final ThreadLocal<Long> BYTES_BEFORE_SYNC = new ThreadLocal<>();

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static volatile File rulesFile;
    private static volatile File sizesFile;
    private static volatile Parsed parsed = new Parsed("", List.of());

    private record Parsed(String text, List<Rule> rules) {}

    /**
     * One line of the file of rules.
     *
     * @param files is found in the names of the files, relative to the directory
     */
    record Rule(long delayMs, String operation, Pattern files, String directory) {
        static Rule parse(String line) {
            String[] fields = line.split("\t", 4);
            return new Rule(Long.parseLong(fields[0]), fields[1], Pattern.compile(fields[2]), fields[3]);
        }

        String line() {
            return String.join("\t", Long.toString(delayMs), operation, files.pattern(), directory);
        }

        boolean covers(String file, String called) {
            return operation.equals(called)
                    && file.startsWith(directory)
                    && file.startsWith(File.separator, directory.length())
                    && files.matcher(file.substring(directory.length() + 1)).find();
        }
    }

    private SlowDiskAgent() {}

    /** @param directory holds the rules and the changed classes */
    public static void premain(String directory, Instrumentation instrumentation) throws Exception {
        rulesFile = new File(directory, RULES);
        sizesFile = new File(directory, SIZES);
        // The JDK's module must be able to read this class.
        instrumentation.redefineModule(
                File.class.getModule(),
                Set.of(SlowDiskAgent.class.getModule()),
                Map.of(),
                Map.of(),
                Set.of(),
                Map.of());
        for (String name : FILE_CLASSES) {
            instrumentation.redefineClasses(
                    new ClassDefinition(Class.forName(name), Files.readAllBytes(Path.of(directory, name))));
        }
    }

    /** A stream is the one way to read that is not delayed itself. */
    private static List<Rule> rules() {
        if (rulesFile.length() == 0) {
            return List.of();
        }
        try (InputStream in = new FileInputStream(rulesFile)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Parsed known = parsed;
            if (!known.text().equals(text)) {
                known = new Parsed(text, text.lines().map(Rule::parse).toList());
                parsed = known;
            }
            return known.rules();
        } catch (IOException deleted) {
            return List.of();
        }
    }

    /**
     * The changed classes call this before each operation on a file. As in the kernel, an interrupt does not end the
     * wait.
     *
     * @param path null for a file without a name, such as the standard output
     */
    public static void before(String path, String operation) {
        if (path == null) {
            return;
        }
        String file = new File(path).getAbsolutePath();
        long startNs = System.nanoTime();
        boolean interrupted = false;
        for (long leftNs = delayNs(file, operation);
                leftNs > 0;
                leftNs = delayNs(file, operation) - (System.nanoTime() - startNs)) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(Math.min(leftNs, POLL_NS));
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (operation.equals("SYNC")) {
            BYTES_BEFORE_SYNC.set(new File(file).length());
        }
    }

    /** The changed classes call this after a sync or a truncation. A sync covers only what was written before it. */
    public static void after(String path, String operation) {
        if (path == null || !path.endsWith(".log")) {
            return;
        }
        File file = new File(path).getAbsoluteFile();
        long bytes = operation.equals("SYNC") ? BYTES_BEFORE_SYNC.get() : file.length();
        // One write appends the whole line, so the lines of several threads and nodes do not mix.
        try (OutputStream out = new FileOutputStream(sizesFile, true)) {
            out.write((operation + "\t" + bytes + "\t" + file + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException deleted) {
            // The cluster's directory is being removed.
        }
    }

    private static long delayNs(String file, String operation) {
        long longestMs = 0;
        for (Rule rule : rules()) {
            if (rule.covers(file, operation)) {
                longestMs = Math.max(longestMs, rule.delayMs());
            }
        }
        return TimeUnit.MILLISECONDS.toNanos(longestMs);
    }
}
