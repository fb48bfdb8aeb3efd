package io.regent.cli;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.cli.common.CommandFailure;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code regent broker}: one broker in the foreground. */
@Command(
        name = "broker",
        description = {
            "Run one broker in the foreground, until Ctrl-C or SIGTERM.",
            "Both trigger a controlled shutdown: other brokers take over its partitions first."
        })
final class BrokerCommand implements Runnable {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A properties file with Kafka's broker keys (default: conf/server.properties).")
    private Path file;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "Override a key of the file; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        serve(file, overrides, spec.commandLine().getOut());
    }

    /**
     * Returns when the broker has stopped.
     *
     * @param file null for the default
     */
    static void serve(Path file, Map<String, String> overrides, PrintWriter out) {
        Path located = ServerFile.locate(file, "server.properties");
        BrokerServer server = BrokerServer.start(BrokerConfig.load(located, overrides), new Halt());
        Runtime.getRuntime().addShutdownHook(new Thread(server::shutdown, "broker-shutdown"));
        long sinceStartMs = System.currentTimeMillis()
                - ManagementFactory.getRuntimeMXBean().getStartTime();
        out.println(server.title() + " serves on " + String.join(", ", server.listeners()) + " after " + sinceStartMs
                + " ms");
        HeapTrim.start();
        server.awaitTermination();
        server.failure().ifPresent(reason -> {
            throw new CommandFailure(reason);
        });
    }
}
