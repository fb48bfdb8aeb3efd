package io.regent.common;

import java.util.Objects;

/** The version of Regent that this process runs, which the build writes into this module's jar. */
public final class RegentVersion {
    private RegentVersion() {}

    /** Returns a version such as {@code 1.1.0}, or {@code unknown} if the classes do not come from that jar. */
    public static String current() {
        return Objects.requireNonNullElse(RegentVersion.class.getPackage().getImplementationVersion(), "unknown");
    }
}
