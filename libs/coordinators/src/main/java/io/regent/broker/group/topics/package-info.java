/**
 * This package relates subscriptions, assignments and offsets to the topics that exist. Begin with {@code GroupTopics}.
 */
package io.regent.broker.group.topics;
