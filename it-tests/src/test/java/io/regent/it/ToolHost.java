package io.regent.it;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.utils.Exit;

/**
 * Runs Kafka's command-line tools one after the other in one process, as starting a JVM for each takes seconds.
 *
 * <p>A program of its own, on the class path of the tools. Each line of its input is a main class with arguments,
 * separated by {@link #SEPARATOR}. It prints the tool's output, and then a line of {@link #END} and the exit code.
 */
public final class ToolHost {

    static final String SEPARATOR = "\u0001";
    static final String END = "\u0002";

    private static final ByteArrayOutputStream PRINTED = new ByteArrayOutputStream();

    /** Thrown instead of ending the process. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** The output at the first exit: some tools catch the exception thrown there, print it, and exit again. */
    private static String firstEnd;

    private ToolHost() {}

    public static void main(String[] args) throws Exception {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        PrintStream captured = new PrintStream(PRINTED, true, StandardCharsets.UTF_8);
        System.setOut(captured);
        System.setErr(captured);
        Exit.setExitProcedure((code, message) -> {
            if (firstEnd == null) {
                firstEnd = printedWith(code);
            }
            throw new Ended();
        });
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command; (command = commands.readLine()) != null; ) {
            out.println(run(command.split(SEPARATOR)));
        }
        // Threads that a tool has left running must not keep this process alive.
        Runtime.getRuntime().halt(0);
    }

    private static String printedWith(int exitCode) {
        return PRINTED.toString(StandardCharsets.UTF_8) + "\n" + END + exitCode;
    }

    private static String run(String[] words) throws Exception {
        PRINTED.reset();
        firstEnd = null;
        try {
            Class.forName(words[0]).getMethod("main", String[].class).invoke(null, (Object)
                    Arrays.copyOfRange(words, 1, words.length));
        } catch (InvocationTargetException e) {
            if (!(e.getCause() instanceof Ended)) {
                throw e;
            }
        }
        return firstEnd != null ? firstEnd : printedWith(0);
    }
}
