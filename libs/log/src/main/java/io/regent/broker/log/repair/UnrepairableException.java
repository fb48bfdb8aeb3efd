package io.regent.broker.log.repair;

import java.io.IOException;

/** A damaged range cannot be repaired from a replica, and a further attempt would probably end in the same way. */
public final class UnrepairableException extends IOException {
    private static final long serialVersionUID = 1;

    private boolean isUnfit;

    public UnrepairableException(String reason) {
        super(reason);
    }

    public UnrepairableException(String reason, Throwable cause) {
        super(reason, cause);
    }

    static UnrepairableException unfit(String reason) {
        var refusal = new UnrepairableException(reason);
        refusal.isUnfit = true;
        return refusal;
    }

    /** Whether the replica can be read, but its batches do not fit into the range's place. */
    public boolean isUnfit() {
        return isUnfit;
    }
}
