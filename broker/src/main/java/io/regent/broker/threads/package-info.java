/** How code that is about to block releases the event loop that runs it. */
package io.regent.broker.threads;
