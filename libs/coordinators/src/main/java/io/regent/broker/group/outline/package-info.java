/**
 * This package reads groups from a coordinator as a client, for commands and the live page.
 *
 * <p>Begin with {@code CoordinatorClient}, which returns a {@code GroupOutline} for each group.
 */
package io.regent.broker.group.outline;
