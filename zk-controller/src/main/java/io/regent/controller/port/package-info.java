/** The interfaces through which the loop uses ZooKeeper, brokers, the failure detector and timers, and their events. */
package io.regent.controller.port;
