/** Creates the parts of a node in their order, and connects them. Begin with {@code BrokerAssembly}. */
package io.regent.broker.assembly;
