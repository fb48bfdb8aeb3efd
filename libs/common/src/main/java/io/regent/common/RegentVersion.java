package io.regent.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;

/**
 * The version of Regent that this process runs. The build writes it into a resource, because the test kit and programs
 * that embed a broker may not keep a jar's manifest.
 */
public final class RegentVersion {
    private static final String UNKNOWN = "unknown";
    private static final String CURRENT = read();

    private RegentVersion() {}

    /** Returns a version such as {@code 1.3.0}, or {@code unknown} if Maven has not built the resource. */
    public static String current() {
        return CURRENT;
    }

    private static String read() {
        try (InputStream in = RegentVersion.class.getResourceAsStream("version.txt")) {
            String version = in == null ? UNKNOWN : new String(in.readAllBytes(), UTF_8).strip();
            return version.startsWith("$") ? UNKNOWN : version;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
