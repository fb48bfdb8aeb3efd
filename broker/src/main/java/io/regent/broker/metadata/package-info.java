/**
 * This package holds the cluster metadata that the controller has announced. Each UpdateMetadata request produces a new
 * immutable snapshot.
 *
 * <p>Begin with {@code MetadataCache} and {@code MetadataSnapshot}.
 */
package io.regent.broker.metadata;
