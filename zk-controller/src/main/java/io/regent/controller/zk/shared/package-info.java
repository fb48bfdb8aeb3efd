/**
 * This package reads and writes the znodes that nodes and commands share apart from the controller's commits, such as
 * configurations, plans and marks, and maintains their ACLs.
 *
 * <p>Begin with {@code ClusterZnodes}, {@code EntityConfigs} and {@code OperationZnodes}.
 */
package io.regent.controller.zk.shared;
