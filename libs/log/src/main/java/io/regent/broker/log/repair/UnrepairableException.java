package io.regent.broker.log.repair;

import java.io.IOException;

/** A damaged range cannot be repaired from a replica, and a further attempt would probably end in the same way. */
public final class UnrepairableException extends IOException {
    private static final long serialVersionUID = 1;

    public UnrepairableException(String reason) {
        super(reason);
    }

    public UnrepairableException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
