/** Moves of replicas between brokers: reassignments, plans and healing. */
package io.regent.it.placement;
