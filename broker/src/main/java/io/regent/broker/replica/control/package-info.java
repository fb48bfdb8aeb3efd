/** Handles the controller's requests to this broker's replicas, and sends their ISR changes to the controller. */
package io.regent.broker.replica.control;
