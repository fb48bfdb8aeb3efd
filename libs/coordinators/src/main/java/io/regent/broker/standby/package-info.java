/**
 * What both coordinators use to take over a partition quickly. {@code StandbyLogs} keeps the last value of each key of
 * the internal topics in memory, and {@code TakeoverWaits} holds requests back until their partition is loaded.
 */
package io.regent.broker.standby;
