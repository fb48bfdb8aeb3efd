/**
 * This package implements {@code regent replicas}, which plans replica moves, submits the plan to the controller and
 * follows its progress.
 *
 * <p>Begin with {@code PlanCommand}, {@code ReplicasApplyCommand} and {@code Approval}.
 */
package io.regent.cli.replicas;
