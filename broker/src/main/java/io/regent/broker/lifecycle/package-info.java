/**
 * This package stops the parts of a broker in sequence, and defines the hang and the crash that tests can inject.
 *
 * <p>Begin with {@code ShutdownStack} and {@code FaultInjection}.
 */
package io.regent.broker.lifecycle;
