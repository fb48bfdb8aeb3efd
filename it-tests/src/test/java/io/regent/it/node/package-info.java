/** A node's process: its start, roles, plug-ins and memory. */
package io.regent.it.node;
