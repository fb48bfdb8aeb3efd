/** This package runs the events of each partition one at a time. Begin with {@code GroupEvents}. */
package io.regent.broker.group.events;
