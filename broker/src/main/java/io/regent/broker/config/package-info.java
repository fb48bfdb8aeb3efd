/**
 * This package reads properties files, classifies configuration keys, and validates and applies changes at run time.
 *
 * <p>Begin with {@code DynamicConfig}, {@code DynamicKeys} and {@code PropertiesFile}.
 */
package io.regent.broker.config;
