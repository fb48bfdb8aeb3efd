package io.regent.lab.compare;

import io.regent.local.node.NodeLauncher;

/**
 * A system in the comparison.
 *
 * @param name the name in the report
 */
record ComparedSystem(String name, NodeLauncher launcher) {}
