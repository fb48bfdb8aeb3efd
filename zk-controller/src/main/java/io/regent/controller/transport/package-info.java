/** The controller's sockets: the connector that opens all of them, and requests and responses on one connection. */
package io.regent.controller.transport;
