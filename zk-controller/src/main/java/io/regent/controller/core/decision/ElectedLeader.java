package io.regent.controller.core.decision;

import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Replicas;

/** The result of the election of a partition's leader. */
public record ElectedLeader(int leader, Replicas isr, LeaderRecovery recovery, Reason reason) {}
