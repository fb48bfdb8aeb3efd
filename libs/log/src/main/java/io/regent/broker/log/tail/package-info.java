/**
 * This package knows the newest batches of the logs, so that a fetch near a log's end needs no system call.
 *
 * <p>Begin with {@code TailCache}.
 */
package io.regent.broker.log.tail;
