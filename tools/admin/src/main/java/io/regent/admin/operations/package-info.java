/**
 * This package reads and changes a cluster's plans and marks in ZooKeeper, and follows their progress.
 *
 * <p>Begin with {@code OperatedCluster} and {@code PlanWatch}.
 */
package io.regent.admin.operations;
