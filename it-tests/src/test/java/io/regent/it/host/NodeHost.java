package io.regent.it.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The program of a host, whose argument names a class of {@link HostedNode}.
 *
 * <p>For each node it reads two lines with the paths of the properties and of the log, and responds with
 * {@link #STARTED}. It then reads the name of an {@link Ending}, and responds with {@link #ENDED} and
 * {@link #REUSABLE}. It exits at the end of its input, and after a node that has left threads behind.
 */
public final class NodeHost {
    static final String STARTED = "host: started";
    static final String ENDED = "host: ended";
    static final String REUSABLE = "host: reusable";

    /** The threads that the JDK and the libraries keep for the whole JVM. */
    private static final Pattern SHARED_THREAD = Pattern.compile(
            "main|ForkJoinPool.*|CompletableFutureDelayScheduler|metrics-meter-tick-thread.*|logback-.*|globalEventExecutor.*");

    private static final Duration THREAD_END_TIMEOUT = Duration.ofSeconds(15);

    private final BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private final PrintStream responses = System.out;

    private NodeHost() {}

    public static void main(String[] arguments) {
        int exitCode = 0;
        try {
            new NodeHost()
                    .runNodes(Class.forName(arguments[0])
                            .asSubclass(HostedNode.class)
                            .getConstructor(Path.class));
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
            exitCode = 1;
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private void runNodes(Constructor<? extends HostedNode> starter) throws Exception {
        for (String properties; (properties = requests.readLine()) != null; ) {
            PrintStream log = new PrintStream(new FileOutputStream(requests.readLine(), true), true, UTF_8);
            System.setOut(log);
            System.setErr(log);
            run(starter.newInstance(Path.of(properties)));
            List<String> remaining = remainingThreads();
            if (!remaining.isEmpty()) {
                responses.println("The host exits, because its node has left these threads: " + remaining);
                return;
            }
            log.close();
            responses.println(REUSABLE);
        }
    }

    private void run(HostedNode node) throws Exception {
        Thread onSigterm = new Thread(() -> shutDown(node), "host-shutdown");
        Runtime.getRuntime().addShutdownHook(onSigterm);
        responses.println(STARTED);
        switch (Ending.valueOf(requests.readLine())) {
            case SHUTDOWN -> node.shutDown();
            case DROP -> node.drop();
        }
        Runtime.getRuntime().removeShutdownHook(onSigterm);
        responses.println(ENDED);
    }

    private static void shutDown(HostedNode node) {
        try {
            node.shutDown();
        } catch (Exception e) {
            throw new IllegalStateException("the node did not shut down", e);
        }
    }

    private static List<String> remainingThreads() throws InterruptedException {
        ThreadGroup program = Thread.currentThread().getThreadGroup();
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> program.parentOf(thread.getThreadGroup()))
                .filter(thread -> !SHARED_THREAD.matcher(thread.getName()).matches())
                .toList();
        long deadlineNanos = System.nanoTime() + THREAD_END_TIMEOUT.toNanos();
        for (Thread thread : threads) {
            var _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
        }
        return threads.stream().filter(Thread::isAlive).map(Thread::getName).toList();
    }
}
