/**
 * This package elects the leaders of partitions and decides their ISRs.
 *
 * <p>Begin with {@code PartitionStateDecider}. {@code ElectionRules} decides after failures, and {@code LeaderElection}
 * decides planned changes.
 */
package io.regent.controller.core.leadership;
