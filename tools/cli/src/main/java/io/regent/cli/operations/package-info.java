/**
 * This package holds code that the plan and maintenance commands share: the connection to a running cluster, polling
 * and output.
 *
 * <p>Begin with {@code ClusterAccess}, {@code OperatedCluster} and {@code PlanWatch}.
 */
package io.regent.cli.operations;
