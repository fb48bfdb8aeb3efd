/** How the parts of a broker stop: in a shutdown, after a failure, or by a fault that a test injects. */
package io.regent.broker.lifecycle;
