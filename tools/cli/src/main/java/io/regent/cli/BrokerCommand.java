package io.regent.cli;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.cluster.join.StartupCheck;
import io.regent.broker.config.PropertiesFile;
import io.regent.cli.common.BrokerArguments;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.container.Container;
import io.regent.container.Probes;
import io.regent.local.cluster.ClusterFiles;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code regent broker}: one broker in the foreground. */
@Command(
        name = "broker",
        description = {
            "Run one broker in the foreground, until Ctrl-C or SIGTERM.",
            "Both signals trigger a controlled shutdown, in which other brokers first take over"
                    + " this broker's partitions."
        })
@CommandHelp(
        effect = Effect.RUNS,
        examples = {"regent broker conf/broker-1.properties", "regent broker server.properties --override broker.id=2"})
final class BrokerCommand implements Runnable {
    @Mixin
    private BrokerArguments arguments;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        serve(arguments.file(), arguments.overrides(), spec.commandLine().getOut());
    }

    /** Returns when the broker has stopped. */
    static void serve(Path file, Map<String, String> overrides, PrintWriter out) {
        Probes probes = Probes.start("The node is starting: it waits for ZooKeeper, or loads its logs");
        BrokerServer server = System.getenv(Container.ROOT_VARIABLE) == null
                ? start(file, overrides)
                : startInContainer(file, overrides);
        probes.follow(server::syncObstacle);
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

    private static BrokerServer start(Path file, Map<String, String> overrides) {
        Service service = Service.ofThisProcess();
        BrokerConfig config = service.parse(() -> {
            BrokerConfig loaded = load(file, overrides);
            StartupCheck.requireLogDirs(loaded);
            return loaded;
        });
        if (config.hasBrokerRole()) {
            service.warnOfTemporary("log.dirs", config.logDirs());
        }
        BrokerServer server = BrokerServer.start(config, Halt.install());
        Runtime.getRuntime().addShutdownHook(new Thread(server::shutdown, "broker-shutdown"));
        return server;
    }

    static BrokerConfig load(Path file, Map<String, String> overrides) {
        Path located = ServerFile.locate("broker", file, "server.properties");
        Map<String, String> all = new HashMap<>(ClusterFiles.defaultsFor(located));
        if (!all.isEmpty()) {
            all.keySet()
                    .removeAll(PropertiesFile.read(located, overrides).values().keySet());
        }
        all.putAll(overrides);
        return BrokerConfig.load(located, all);
    }

    private static BrokerServer startInContainer(Path file, Map<String, String> overrides) {
        Container container = Container.start(file, overrides, System.getenv(), Halt.install());
        Runtime.getRuntime().addShutdownHook(new Thread(container::stop, "broker-shutdown"));
        return container.broker();
    }
}
