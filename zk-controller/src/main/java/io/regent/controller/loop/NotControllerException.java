package io.regent.controller.loop;

/**
 * This node is not the active controller, or stopped being it before the result of a request was durable. The client
 * has to find the controller and send the request again.
 */
public final class NotControllerException extends RuntimeException {

    public NotControllerException(String message) {
        super(message, null, false, false);
    }
}
