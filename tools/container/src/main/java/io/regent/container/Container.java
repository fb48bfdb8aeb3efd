package io.regent.container;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.assembly.AdminListener;
import io.regent.common.Printable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.security.JaasUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A container's broker, with its own ZooKeeper if it has one, its first topics and its health. Thread-safe. */
public final class Container {

    /** The start script sets this variable to the directory that stands for {@code /}. */
    public static final String ROOT_VARIABLE = "REGENT_CONTAINER_ROOT";

    private static final Logger LOG = LoggerFactory.getLogger(Container.class);

    private static final Duration HEALTHY_INTERVAL = Duration.ofSeconds(1);

    /** Other services wait for the container to become healthy. */
    private static final Duration UNHEALTHY_INTERVAL = Duration.ofMillis(250);

    private final BrokerServer broker;
    private final Optional<OwnZooKeeper> zooKeeper;
    private final HealthFile health;
    private volatile boolean isStopping;

    private Container(BrokerServer broker, Optional<OwnZooKeeper> zooKeeper, HealthFile health) {
        this.broker = broker;
        this.zooKeeper = zooKeeper;
        this.health = health;
    }

    /**
     * Returns when the broker handles requests. After a failure the process is to end.
     *
     * @param overrides the keys of the command line, which override those of the variables
     * @param halt ends the process at once, for the given reason
     * @throws CommandFailure naming the variable or file that is wrong
     */
    public static Container start(
            Path file, Map<String, String> overrides, Map<String, String> variables, Consumer<String> halt) {
        ContainerFiles files =
                ContainerFiles.under(Path.of(variables.get(ROOT_VARIABLE)).toAbsolutePath());
        HealthFile health = new HealthFile(files.path("/dev/shm/regent-health"));
        health.write(false, "The broker is starting");
        Setup setup = Setup.of(file.toAbsolutePath(), overrides, variables, files);
        LogLevels.apply(setup.logLevels());
        setup.notes().stream().map(Printable::of).forEach(LOG::info);
        setup.warnings().stream().map(Printable::of).forEach(LOG::warn);
        setup.jaasFile()
                .ifPresent(
                        jaas -> System.getProperties().putIfAbsent(JaasUtils.JAVA_LOGIN_CONFIG_PARAM, jaas.toString()));

        Map<String, String> keys = new HashMap<>(setup.overrides());
        Optional<OwnZooKeeper> zooKeeper = setup.zooKeeper().map(OwnZooKeeper::start);
        if (setup.zooKeeper().filter(OwnZooKeeper.Place::setsConnect).isPresent()) {
            keys.put(Setup.ZOOKEEPER_CONNECT, zooKeeper.orElseThrow().connectString());
        }
        // Outside the image there is no default file.
        BrokerConfig config = Files.exists(file) ? BrokerConfig.load(file, keys) : BrokerConfig.fromMap(keys);
        if (!setup.scramUsers().isEmpty()) {
            AdminListener.serveDuring(config, () -> ScramUsers.store(setup.scramUsers(), config));
        }
        BrokerServer broker = BrokerServer.start(config, halt);

        Container container = new Container(broker, zooKeeper, health);
        Readiness readiness = new Readiness(broker, config.hasBrokerRole(), setup.topics());
        Thread.ofPlatform().daemon().name("container-health").start(() -> container.watch(readiness, halt));
        return container;
    }

    public BrokerServer broker() {
        return broker;
    }

    /** Stops the broker first, since its controlled shutdown needs ZooKeeper. */
    public void stop() {
        isStopping = true;
        health.end("The broker is shutting down");
        broker.shutdown();
        zooKeeper.ifPresent(server -> {
            server.close();
            LOG.info("ZooKeeper has shut down");
        });
    }

    /** If this thread dies, the health file grows old, and the health check fails. */
    private void watch(Readiness readiness, Consumer<String> halt) {
        while (!isStopping) {
            if (!zooKeeper.map(OwnZooKeeper::isRunning).orElse(true) && !isStopping) {
                halt.accept("the container's ZooKeeper has failed");
                return;
            }
            Optional<String> obstacle = broker.failure().or(readiness::obstacle);
            health.write(obstacle.isEmpty(), obstacle.orElse(broker.title() + " serves"));
            Uninterruptibles.sleepUninterruptibly(obstacle.isEmpty() ? HEALTHY_INTERVAL : UNHEALTHY_INTERVAL);
        }
    }
}
