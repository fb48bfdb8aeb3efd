/** The few tools that several modules need: for threads, time, text that users chose, and secrets. */
package io.regent.common;
