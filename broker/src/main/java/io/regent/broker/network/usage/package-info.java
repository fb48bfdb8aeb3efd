/** Which clients use this broker, and for what. It only observes, and never refuses or delays a request. */
package io.regent.broker.network.usage;
