/**
 * This package serves the requests for records, offsets and log directories, and converts records for old consumers.
 *
 * <p>Begin with {@code ProduceHandler} and {@code FetchHandler}.
 */
package io.regent.broker.api.records;
