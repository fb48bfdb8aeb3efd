/**
 * This package manages all logs of a broker. It loads, creates, moves and deletes them, and runs their periodic
 * maintenance.
 *
 * <p>Begin with {@code LogManager} and {@code LogHousekeeping}.
 */
package io.regent.broker.log.manager;
