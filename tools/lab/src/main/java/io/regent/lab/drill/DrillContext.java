package io.regent.lab.drill;

import io.regent.lab.drill.load.DirectWriter;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.WriteLedger;
import io.regent.lab.drill.observe.ClusterObserver;
import io.regent.lab.drill.observe.ControllerWatch;
import io.regent.lab.drill.system.ClusterUnderTest;
import java.util.Optional;

/**
 * What the rounds of one drill share.
 *
 * @param cluster the cluster whose brokers are killed
 * @param workload the load
 * @param ledger the records sent and acknowledged so far
 * @param observer reads the brokers' metadata
 * @param controllerWatch watches {@code /controller}, if the drill can read the cluster's ZooKeeper
 * @param writer writes to leaders while the producer waits for a silent one
 * @param applications the clients whose pauses are measured
 * @param waiter waits for conditions
 * @param view shows the progress
 */
record DrillContext(
        ClusterUnderTest cluster,
        DrillWorkload workload,
        WriteLedger ledger,
        ClusterObserver observer,
        Optional<ControllerWatch> controllerWatch,
        DirectWriter writer,
        Applications applications,
        ConditionWaiter waiter,
        DrillView view) {}
