package io.regent.migration;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.net.BindException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The process in which {@link InstalledKafka} runs a {@link Trial}. Its class path has Kafka 4 and, of Regent, only
 * these two classes. One thread.
 *
 * <p>Standard input is a properties file whose values are properties files again, one for each section. Standard output
 * has a line for each event: the marker, the event, its subject and its text. Both may hold secrets.
 */
public final class TrialMain {
    static final String MARKER = "regent-trial";

    static final String SYSTEM = "the system properties";
    static final String FILE = "the properties";
    static final String DEFAULTS = "the defaults of all brokers";
    static final String OWN = "the node's dynamic settings";
    static final String TOPIC = "topic ";
    static final String GROUP = "group ";

    /** A chain of causes can be a circle. */
    private static final int MAX_CAUSES = 10;

    enum Event {
        BEGUN,
        REJECTED,
        UNCHECKED,
        /** A key has got its value from a config provider. */
        RESOLVED,
        FINISHED
    }

    interface Step {
        void run() throws Exception;
    }

    private final PrintStream out = System.out;
    private final Properties sections = new Properties();

    private TrialMain() {}

    public static void main(String[] arguments) throws IOException {
        TrialMain process = new TrialMain();
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        var _ = ProcessHandle.current().parent().map(parent -> parent.onExit().thenRun(TrialMain::halt));
        try {
            process.sections.load(System.in);
            process.section(SYSTEM).forEach(System.getProperties()::putIfAbsent);
            new Trial(process).run();
            process.send(Event.FINISHED, "", "");
        } finally {
            halt();
        }
    }

    /** Does not wait for the threads and shutdown hooks of plug-ins. */
    private static void halt() {
        Runtime.getRuntime().halt(0);
    }

    List<String> sectionNames(String prefix) {
        return sections.stringPropertyNames().stream()
                .filter(name -> name.startsWith(prefix))
                .toList();
    }

    Properties section(String name) throws IOException {
        Properties section = new Properties();
        section.load(new StringReader(sections.getProperty(name)));
        return section;
    }

    /** Reports the failure of a step, and returns whether it has succeeded. */
    boolean attempt(String subject, Step step) {
        send(Event.BEGUN, subject, "");
        try {
            step.run();
            return true;
        } catch (InvocationTargetException e) {
            fail(subject, e.getCause());
        } catch (ReflectiveOperationException e) {
            send(Event.UNCHECKED, subject, "this release has other internal classes: " + e);
        } catch (Exception | LinkageError e) {
            fail(subject, e);
        }
        return false;
    }

    private void fail(String subject, Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        // The same plug-in may be listening in the broker that still runs.
        boolean isPortTaken = causes.stream().anyMatch(BindException.class::isInstance);
        Throwable root = causes.getLast();
        String outer = Objects.requireNonNullElse(failure.getMessage(), "");
        String inner = Objects.requireNonNullElse(root.getMessage(), "");
        String context = outer.isEmpty() || (!inner.isEmpty() && outer.endsWith(inner)) ? "" : outer + ": ";
        send(
                isPortTaken ? Event.UNCHECKED : Event.REJECTED,
                subject,
                context + root.getClass().getSimpleName() + ": " + inner);
    }

    void send(Event event, String subject, String text) {
        out.println(String.join(" ", MARKER, event.name(), encode(subject), encode(text)));
        out.flush();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
