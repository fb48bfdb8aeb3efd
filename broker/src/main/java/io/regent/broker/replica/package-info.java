/**
 * This package holds this broker's replica of each partition: its role, its ISR and its high watermark.
 *
 * <p>Begin with {@code Partition}, {@code LeaderState} and {@code IsrPolicy}.
 */
package io.regent.broker.replica;
