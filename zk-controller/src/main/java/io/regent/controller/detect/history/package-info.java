/** Measures how long peers leave heartbeats without a response. No decision of a node depends on this package. */
package io.regent.controller.detect.history;
