package io.regent.lab.drill.fault;

import io.regent.admin.check.EnsembleTimes;
import java.util.Optional;

/**
 * A cluster just before a fault.
 *
 * @param rules how soon it notices what has failed
 * @param victimIsController whether the fault hits the active controller
 * @param round how often this fault has happened, this time included
 * @param lostLeader the times of the ensemble, if the fault hits ZooKeeper's leader with the victim
 */
public record Situation(
        FailureRules rules, boolean victimIsController, int round, Optional<EnsembleTimes> lostLeader) {}
