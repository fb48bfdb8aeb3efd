/**
 * This package serves the requests between brokers and the controller, and gives other handlers access to this node's
 * controller.
 *
 * <p>Begin with {@code ControlRequestHandler} and {@code LocalController}.
 */
package io.regent.broker.api.controller;
