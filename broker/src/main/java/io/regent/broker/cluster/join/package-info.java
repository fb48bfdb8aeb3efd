/** Judges by what the cluster has stored whether a node may start in it. Begin with {@code JoinRules}. */
package io.regent.broker.cluster.join;
