/**
 * This package creates and connects the parts of a node in startup order, and applies configuration changes to them.
 *
 * <p>Begin with {@code BrokerAssembly}.
 */
package io.regent.broker.assembly;
