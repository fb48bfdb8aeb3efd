package io.regent.metadata.znode;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** {@code /regent/eligible/TOPIC@N}, where Regent 0.9 and older store which replicas may lead besides the ISR. */
public final class ObsoleteClaimsZnode {

    public static final String PARENT = "/regent/eligible";

    private static final Pattern DOUBTFUL = Pattern.compile("\"doubtful\":\\[\\d");

    private ObsoleteClaimsZnode() {}

    /** Whether the znode says that a member of an ISR may have lost records. */
    public static boolean hasDoubtfulMember(byte[] data) {
        return DOUBTFUL.matcher(new String(data, StandardCharsets.UTF_8)).find();
    }
}
