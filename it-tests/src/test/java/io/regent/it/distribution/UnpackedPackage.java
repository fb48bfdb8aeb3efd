package io.regent.it.distribution;

import io.regent.it.fixtures.BuiltPackage;
import io.regent.it.fixtures.NodeArguments;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.RegentJvm;
import io.regent.testing.ChildJvm;
import io.regent.testing.InvariantCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tarball that the build has made, unpacked, on a system that has only a Java runtime and a few POSIX tools. */
record UnpackedPackage(Path home, Path tools) {
    private static final List<String> TOOLS = List.of("sh", "cat", "cksum", "dirname", "readlink", "sed", "tr");

    static UnpackedPackage in(Path directory, String name) throws Exception {
        UnpackedPackage unpacked = withoutJava(BuiltPackage.tarball(), directory, name);
        Files.createSymbolicLink(unpacked.tools().resolve("java"), Path.of(RegentJvm.currentJava()));
        return unpacked;
    }

    static UnpackedPackage withoutJava(Path archive, Path directory, String name) throws Exception {
        Path home = BuiltPackage.unpack(archive, Files.createDirectory(directory.resolve(name)));
        return new UnpackedPackage(home, Files.createDirectory(directory.resolve("path"))).install(TOOLS);
    }

    /** Puts these programs of the machine on the system's PATH. */
    UnpackedPackage install(List<String> programs) throws IOException {
        for (String tool : programs) {
            Path installed = Stream.of("/usr/bin", "/bin")
                    .map(each -> Path.of(each, tool))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow();
            Files.createSymbolicLink(tools.resolve(tool), installed);
        }
        return this;
    }

    /** A shell that runs commands of the manual in the package's directory. */
    ProcessBuilder shell(String commands, Path output) throws IOException {
        ProcessBuilder builder =
                process(List.of("/bin/sh", "-c", commands), output).directory(home.toFile());
        // No directory can be made there, so that no recording of a class archive outlives the test.
        builder.environment().put("REGENT_CACHE_DIR", "/dev/null/cache");
        // A page starts twenty JVMs. PackageIT starts the package without these shortcuts.
        builder.environment()
                .put(
                        "REGENT_JVM_OPTS",
                        Stream.of(
                                        List.of("-Dregent.no.warm.up=true"),
                                        BrokerJvm.QUICK_COMPILER_ONLY,
                                        ChildJvm.LOW_COST,
                                        archiveOptions(),
                                        InvariantCheck.JVM_OPTIONS)
                                .flatMap(List::stream)
                                .collect(Collectors.joining(" ")));
        return builder;
    }

    /** The options name the archive by a link, because the variable cannot hold a path with spaces. */
    private List<String> archiveOptions() throws IOException {
        Optional<Path> archive = NodeArguments.archive();
        if (archive.isEmpty()) {
            return List.of();
        }
        Path link = tools.resolveSibling("regent.classes");
        if (Files.notExists(link)) {
            Files.createSymbolicLink(link, archive.get());
        }
        return List.of("-XX:AOTCache=" + link, "-XX:-AOTReplayTraining");
    }

    /** A process on that system, whose standard output and error go to the file. */
    ProcessBuilder process(List<String> command, Path output) {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", tools.toString());
        return builder;
    }
}
