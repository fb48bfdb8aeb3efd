package io.regent.cli.common;

import picocli.CommandLine.IVersionProvider;

/** Reads Regent's version from this module's jar, the only one in which the build writes it with its commit. */
public final class VersionLine implements IVersionProvider {
    /** Returns the line that {@code regent --version} prints. */
    public static String text() {
        String regent = VersionLine.class.getPackage().getImplementationVersion();
        return "regent " + (regent == null ? "of unknown version" : regent) + ", Java "
                + System.getProperty("java.version");
    }

    @Override
    public String[] getVersion() {
        return new String[] {text()};
    }
}
