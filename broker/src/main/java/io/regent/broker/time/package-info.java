/** Measuring intervals and waiting, independently of the wall clock. */
package io.regent.broker.time;
