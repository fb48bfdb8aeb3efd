/**
 * This package encodes Regent's own reports about a node: its health, clients, clock and version. They are tagged
 * fields of an ApiVersions response, which the node writes, and which commands and other nodes read.
 *
 * <p>Begin with {@code HealthReport}. {@code RegentTag} lists the fields.
 */
package io.regent.broker.api.report;
