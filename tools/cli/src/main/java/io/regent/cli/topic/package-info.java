/**
 * This package defines {@code regent topic}.
 *
 * <p>Begin with {@code TopicCommand}.
 */
package io.regent.cli.topic;
