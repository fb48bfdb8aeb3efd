package io.regent.lab.drill.fault;

import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.Site;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * The cluster in which a fault happens, and the timeline on which it leaves its marks.
 *
 * <p>Only the drill's thread uses it.
 */
public interface Scene {
    ClusterUnderTest cluster();

    /** The broker that the fault hits; for a fault of ZooKeeper or of all brokers, the active controller. */
    BrokerAddress victim();

    /** What should happen in this round. */
    Expectation expected();

    /** The victim, and the nodes that fail with it. */
    Site site();

    /** The broker that was killed in preparation for this round, and is still dead. */
    Optional<BrokerAddress> killedBefore();

    /**
     * The broker that is the active controller now.
     *
     * @throws io.regent.admin.common.CommandFailure when none is elected in time
     */
    BrokerAddress awaitController();

    /** Adds the outcome of a drain to the result of the round. */
    void drained(DrainOutcome outcome);

    /** The brokers that were live before the fault, by id. */
    List<BrokerAddress> brokers();

    /** The topic to which the drill writes. */
    String topic();

    /** How often this fault has happened, this time included. */
    int round();

    /** The drill's session with the cluster's ZooKeeper. */
    CuratorFramework zooKeeperSession();

    /** Called when all is prepared: the fault happens now, and the times of all events count from here. */
    void begin();

    /** Adds an event to the timeline. The first one is the fault itself. */
    void mark(Stage stage, String text);

    /** The same, for an event by which a broker fails or returns. */
    void mark(Stage stage, BrokerAddress broker, String text);

    /** Waits for this many milliseconds. */
    void sleep(long ms);

    /** Runs damage to the logs of killed brokers, and notes the records that it removes from all of their replicas. */
    void damageLogs(List<BrokerAddress> down, Runnable damage);

    /**
     * Starts a killed broker without waiting for it, and again whenever it exits in this round, as a supervisor would.
     */
    void startSupervised(BrokerAddress broker);

    /** Waits until a condition holds; false when it does not in time. */
    boolean await(BooleanSupplier condition);

    /**
     * Waits until a killed broker has left the metadata, which until then shows it in sync; false when it has not in
     * time.
     */
    boolean awaitDeclaredDead(BrokerAddress broker);

    /** Waits until a broker is in the ISR of all of its partitions; false when it is not in time. */
    boolean awaitInSync(BrokerAddress broker);

    /** Elects the preferred leaders, and waits until they lead; false when they do not in time. */
    boolean electPreferredLeaders();

    /** Restarts a broker that is down or shutting down, and waits until it is in sync; false when it is not in time. */
    default boolean startAgain(BrokerAddress broker) {
        if (!cluster().canRestart()) {
            return true;
        }
        mark(Stage.RESTARTED, broker, cluster().restart(broker));
        return awaitInSync(broker);
    }
}
