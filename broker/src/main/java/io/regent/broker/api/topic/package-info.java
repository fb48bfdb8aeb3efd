/**
 * This package serves the requests for metadata, topic creation and deletion, leader elections and reassignments.
 *
 * <p>Begin with {@code MetadataHandler} and {@code CreateTopicsHandler}.
 */
package io.regent.broker.api.topic;
