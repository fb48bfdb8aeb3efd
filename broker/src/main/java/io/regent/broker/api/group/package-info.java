/**
 * This package serves the requests of groups: coordinator lookup, membership, offsets and administration.
 *
 * <p>Begin with {@code GroupMembershipHandler}, {@code ModernGroupsHandler} and {@code GroupOffsetsHandler}.
 */
package io.regent.broker.api.group;
