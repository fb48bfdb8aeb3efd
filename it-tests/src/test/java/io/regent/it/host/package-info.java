/**
 * Reuses the JVMs of nodes, because a node in a new JVM spends most of a short test on loading and compiling classes.
 *
 * <p>A host is a process that runs one node at a time, so signals reach exactly that node.
 * {@link io.regent.it.host.NodeHost} is its program, {@link io.regent.it.host.HostProcess} controls it from a test, and
 * {@link io.regent.it.host.HostPool} keeps it between two nodes. A host ends with a node that is killed or that fails.
 */
package io.regent.it.host;
