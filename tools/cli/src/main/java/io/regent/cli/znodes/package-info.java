/**
 * This package defines {@code regent znodes}: ZooKeeper's shell, and the commands that set and remove a cluster's ACLs.
 *
 * <p>Begin with {@code ZnodesCommand}.
 */
package io.regent.cli.znodes;
