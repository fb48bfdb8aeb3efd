package io.regent.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * The programs and libraries of this machine that some tests need. A test is skipped if one is missing, so that a JDK
 * and Maven are enough to build. Where the environment variable {@value #REQUIRED} is {@code true}, as in CI, the test
 * fails instead.
 */
public final class Programs {
    private static final String REQUIRED = "REGENT_TEST_PROGRAMS_REQUIRED";

    private Programs() {}

    /** Returns the executable of a program on the PATH. */
    public static File find(String program) {
        return onPath(program).orElseGet(() -> missing(program + " is not on the PATH"));
    }

    private static Optional<File> onPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> new File(directory, program))
                .filter(File::canExecute)
                .findFirst();
    }

    /** Returns normally only if the program is on the PATH. */
    public static void require(String program) {
        find(program);
    }

    /** Returns normally only if the directory that a Debian package installs exists. */
    public static void requirePackage(String debianPackage, Path directory) {
        if (!Files.isDirectory(directory)) {
            missing(debianPackage + " is not installed");
        }
    }

    /**
     * Returns normally only if the conda environment exists. CI cannot create it without micromamba, and then skips the
     * test too.
     */
    public static void requireCondaPackage(String condaPackage, Path environment) {
        Assumptions.assumeTrue(
                Files.isDirectory(environment) || onPath("micromamba").isPresent(),
                condaPackage + " is not installed, nor is micromamba");
        requirePackage(condaPackage, environment);
    }

    /** Skips or fails the test for this reason, and never returns. */
    public static File missing(String reason) {
        return Boolean.parseBoolean(System.getenv(REQUIRED))
                ? Assertions.fail(reason + ", and " + REQUIRED + " forbids skipping the test")
                : Assumptions.abort(reason);
    }
}
