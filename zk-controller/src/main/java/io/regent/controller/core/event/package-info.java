/**
 * This package defines what the controller's pure core reacts to: events, and requests with their responses.
 *
 * <p>Begin with {@code Event}, then read {@code ControllerRequests} and {@code ControllerResponse}.
 */
package io.regent.controller.core.event;
