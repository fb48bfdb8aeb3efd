/**
 * This package creates, extends and deletes topics, and places their new replicas.
 *
 * <p>Begin with {@code TopicCreation} and {@code TopicDeletions}.
 */
package io.regent.controller.core.topic;
