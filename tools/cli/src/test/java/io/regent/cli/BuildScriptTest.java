package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/build} with a Maven that only creates empty jars. */
class BuildScriptTest {
    @TempDir
    private Path clone;

    @Test
    void theJarsOfAnEarlierVersionAreLeftOut() throws Exception {
        Path bin = Files.createDirectory(clone.resolve("bin"));
        Files.copy(Path.of("../..", "bin", "build"), bin.resolve("build"));
        Files.writeString(bin.resolve("mvn"), """
                #!/bin/sh
                eval "$(grep ^MODULES= bin/build)"
                for module in $MODULES; do
                    mkdir -p $module/target/quick/lib
                    touch $module/target/quick/${module##*/}-$VERSION.jar $module/target/quick/${module##*/}-$VERSION-tests.jar
                done
                touch tools/cli/target/quick/lib/library-$VERSION.jar tools/lab/target/quick/lib/lab-library-$VERSION.jar
                echo BUILD SUCCESS
                """);
        assertThat(bin.resolve("mvn").toFile().setExecutable(true)).isTrue();
        build("0.9.0");
        Files.delete(clone.resolve("tools/cli/target/regent.built"));

        assertThat(build("0.10.0").toFile().list())
                .contains("cli-0.10.0.jar", "library-0.10.0.jar", "lab-library-0.10.0.jar")
                .allMatch(jar -> jar.endsWith("-0.10.0.jar"));
    }

    /** Returns the directory of the jars. */
    private Path build(String version) throws Exception {
        Files.writeString(clone.resolve("pom.xml"), "<project>\n  <revision>" + version + "</revision>\n</project>\n");
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", clone.resolve("bin/build").toString(), "unused-jdk")
                .redirectErrorStream(true);
        builder.environment().put("PATH", clone.resolve("bin") + ":/usr/bin:/bin");
        builder.environment().put("VERSION", version);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return Path.of(output.lines().toList().getLast());
    }
}
