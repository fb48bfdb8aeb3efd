package io.regent.zk.client;

import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.KeeperException.Code;

/** A failed call to ZooKeeper: its error code, and the path of the operation that failed. */
public final class ZkFailure extends RuntimeException {

    private final Code code;
    private final String path;

    public ZkFailure(Code code, String path) {
        super(code + " at " + path + remedy(code), null, false, false);
        this.code = code;
        this.path = path;
    }

    private static String remedy(Code code) {
        return switch (code) {
            case NOAUTH ->
                " (the ACL of this znode or of its parent does not allow it: give this node the same ZooKeeper login as"
                        + " the other brokers, or change the ACL)";
            case INVALIDACL ->
                " (" + ZkSecurity.SET_ACL
                        + " is true, but ZooKeeper knows no identity of this node: the server needs an"
                        + " authProvider for SASL, or must ask for client certificates)";
            case SESSIONCLOSEDREQUIRESASLAUTH -> " (" + Refusals.LOGIN_REQUIRED + ")";
            default -> "";
        };
    }

    /**
     * The failure with which a future completed. Any other exception is a bug, and thrown as the cause of an
     * {@link IllegalStateException}.
     */
    public static ZkFailure of(Throwable thrown) {
        Throwable cause = Errors.maybeUnwrapException(thrown);
        if (cause instanceof ZkFailure failure) {
            return failure;
        }
        throw new IllegalStateException("unexpected failure of a call to ZooKeeper", cause);
    }

    public Code code() {
        return code;
    }

    public String path() {
        return path;
    }

    public boolean is(Code other) {
        return code == other;
    }

    /** Whether the call may have taken effect, because its reply was lost or could not be read. */
    public boolean outcomeUnknown() {
        return switch (code) {
            case CONNECTIONLOSS,
                    SESSIONEXPIRED,
                    SESSIONMOVED,
                    AUTHFAILED,
                    OPERATIONTIMEOUT,
                    REQUESTTIMEOUT,
                    MARSHALLINGERROR -> true;
            default -> false;
        };
    }
}
