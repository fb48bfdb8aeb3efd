package io.regent.metadata.znode;

import java.util.List;

/** {@code /delegation_token/tokens/ID}: a delegation token without its secret (KIP-48). */
public final class DelegationTokenZnode {

    /** The parent of all tokens. */
    public static final String PARENT = "/delegation_token/tokens";

    /** The parent of the notifications of changed tokens. The data of each is a token's id as text. */
    public static final String CHANGES_PARENT = "/delegation_token/token_changes";

    /** The path to create a notification; ZooKeeper appends the sequence number. */
    public static final String CHANGES_SEQUENCE_PATH = CHANGES_PARENT + "/token_change_";

    private static final int FORMAT_VERSION = 3;

    private DelegationTokenZnode() {}

    /**
     * A token.
     *
     * @param owner the principal that it authenticates, percent-encoded as {@code User%3Aalice}
     * @param requester the principal that requested it (KIP-373), encoded likewise; the owner in formats before version
     *     3
     * @param renewers the principals that may renew it, encoded likewise
     */
    public record Content(String tokenId, String owner, String requester, List<String> renewers, Lifetime lifetime) {}

    /** When a token was issued, when it expires unless renewed, and until when it can be renewed. */
    public record Lifetime(long issueMs, long expiryMs, long maxMs) {}

    public static String path(String tokenId) {
        return PARENT + "/" + tokenId;
    }

    public static byte[] encode(Content token) {
        return Json.object(json -> {
            json.writeNumberField("issueTimestamp", token.lifetime().issueMs());
            json.writeArrayFieldStart("renewers");
            for (String renewer : token.renewers()) {
                json.writeString(renewer);
            }
            json.writeEndArray();
            json.writeStringField("tokenRequester", token.requester());
            json.writeStringField("tokenId", token.tokenId());
            json.writeStringField("owner", token.owner());
            json.writeNumberField("expiryTimestamp", token.lifetime().expiryMs());
            json.writeNumberField("maxTimestamp", token.lifetime().maxMs());
            json.writeNumberField("version", FORMAT_VERSION);
        });
    }

    public static Content decode(String tokenId, byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(path(tokenId), data);
        String owner = tree.text("owner");
        return new Content(
                tree.text("tokenId"),
                owner,
                tree.optionalText("tokenRequester").orElse(owner),
                tree.optionalTexts("renewers"),
                new Lifetime(
                        tree.number("issueTimestamp"), tree.number("expiryTimestamp"), tree.number("maxTimestamp")));
    }
}
