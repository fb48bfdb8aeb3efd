/** Sends the controller's requests to the brokers, with one channel and one queue for each broker. */
package io.regent.controller.link;
