/** Every connection that a broker opens to another broker, including the active controller. */
package io.regent.broker.client;
