/** Whether a node can be the controller of a cluster: what is known of each broker, and the findings that follow. Pure. */
package io.regent.controller.fitness;
