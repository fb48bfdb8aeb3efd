/**
 * This package stops the parts of a broker in sequence, and has the clock with which tests make a broker hang.
 *
 * <p>Begin with {@code ShutdownStack}.
 */
package io.regent.broker.lifecycle;
