package io.regent.it.random;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.regent.it.host.ColdJvms;
import io.regent.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Real brokers under settings, clients and faults that are drawn from a seed. {@code bin/randomized} runs it for
 * longer, and with other seeds. The package {@link io.regent.it.random} describes the model.
 *
 * <p>CI runs two minutes of it. A Java agent slows the disks, so the product needs no hook. In one topic, two producers
 * interleave their transactions. Kafka 3.9.2 can serve their aborted records, so only Regent's replicas of that topic
 * are read with {@code read_committed}.
 *
 * <p>With TLS between brokers, Kafka's broker keeps its number of fetchers, since a change can deadlock it. A late
 * retry succeeds only on Regent, and only while its batch is in the log. So an idempotent writer's record is replaced
 * or deleted only after its acknowledgement, and the audit lets Regent lead where later records have overtaken one.
 *
 * <p>Some rounds cut the network of two producers, and deliver their lost requests later, on connections that they have
 * left. One producer runs all its transactions in one epoch, and each must end as a whole. These open cases are
 * excluded: a late Produce or TxnOffsetCommit that was given up, and a late commit that is the first request at a
 * returned coordinator. The cuts begin once the producer has its epoch, since a late InitProducerId would fence it.
 * They spare Kafka's broker, whose coordinator does not protect.
 *
 * <p>{@code -Drandomized.minutes=0 -Drandomized.jars=DIR/lib} runs only the opening rounds, on the installation in DIR.
 */
@Tag("thorough")
@ColdJvms
class RandomizedIT {
    private static final long SEED = Seeds.first(Setup.SEED_OF_CI);
    private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("randomized.minutes", 2));

    @Test
    void aCommittedOffsetKeepsItsRecordAndEveryValidSendSucceeds(@TempDir Path directory) throws Exception {
        Setup setup = Setup.draw(SEED);
        Journal journal = new Journal();
        System.out.println(setup.describe());
        // The clients would log each of their thousands of retries.
        Logger clients = (Logger) LoggerFactory.getLogger("org.apache.kafka");
        Level level = clients.getLevel();
        clients.setLevel(Level.ERROR);
        try (RandomizedCluster cluster = new RandomizedCluster(setup, directory);
                StoredStates states = new StoredStates(cluster::zooKeeper);
                ProducerRetries retries = new ProducerRetries()) {
            try {
                cluster.start();
                try (Run run = new Run(setup, cluster, journal)) {
                    run.execute(LENGTH);
                }
                cluster.checkTruncations();
                cluster.checkAlarms();
            } catch (Exception | AssertionError e) {
                String diagnostics = cluster.diagnostics().saveTo(Path.of("target", "randomized", Long.toString(SEED)));
                throw new AssertionError(
                        String.join(
                                "\n",
                                e.getMessage(),
                                "Repeat with: bin/randomized %d %d".formatted(LENGTH.toMinutes(), SEED),
                                states.describeThoseIn(e.toString()),
                                retries.describe(),
                                diagnostics,
                                journal.history(),
                                setup.describe()),
                        e);
            }
        } finally {
            clients.setLevel(level);
        }
    }
}
