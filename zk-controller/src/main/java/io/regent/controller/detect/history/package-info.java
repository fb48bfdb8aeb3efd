/**
 * Measures how long peers leave heartbeats without a response, and works out what other timeouts would have decided. No
 * decision of a node depends on this package.
 */
package io.regent.controller.detect.history;
