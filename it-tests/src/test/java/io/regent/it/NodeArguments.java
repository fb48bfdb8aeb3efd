package io.regent.it;

import com.google.common.base.Splitter;
import io.regent.cli.Main;
import io.regent.cli.node.ClassArchive;
import io.regent.cli.node.RegentJvm;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Starts the nodes of all tests as {@code bin/regent} does, from an archive of their classes: most of the tests' time
 * is the start of nodes.
 *
 * <p>Any thread. The archive is recorded for the first test that needs a node, and again when a jar has changed.
 * Parallel test JVMs share it.
 */
final class NodeArguments {

    /** Recording an archive pays only in a run of many tests. */
    static final boolean USES_ARCHIVES = Boolean.getBoolean("regent.test.archive");

    private static final List<Path> JARS = Splitter.on(File.pathSeparatorChar)
            .splitToStream(System.getProperty("java.class.path"))
            .filter(entry -> entry.endsWith(".jar"))
            .map(Path::of)
            .toList();

    static {
        System.setProperty(
                RegentJvm.OPTIONS,
                "-Dfile.encoding=UTF-8 --enable-native-access=ALL-UNNAMED -Dio.netty.jfr.enabled=false -Xlog:cds*=off"
                        // No test measures a takeover, and the warm-up takes a second of each start.
                        + " -Dregent.no.warm.up=true"
                        // Tests kill processes and not the machine, so ZooKeeper need not wait for its disk.
                        + " -Dzookeeper.forceSync=no"
                        // Otherwise loading classes causes several collections at each start.
                        + " -XX:MetaspaceSize=256m"
                        // At a random address, each JVM would first rewrite its archive.
                        + " -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
                        // The classes of an archive are verified once, when it is recorded.
                        + (USES_ARCHIVES ? "" : " -XX:-BytecodeVerificationRemote"));
        // The JVM archives classes of jars only. An IDE may run the tests on directories of classes.
        if (Main.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath()
                .endsWith(".jar")) {
            System.setProperty(
                    RegentJvm.CLASS_PATH,
                    JARS.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
            if (USES_ARCHIVES) {
                useArchive();
            }
        }
    }

    private NodeArguments() {}

    /** Makes this JVM start all nodes so. */
    static void use() {
        // The work is done when the class is initialized.
    }

    /** Makes nodes start from an archive, also in a run that otherwise saves the time of recording one. */
    static void useArchive() {
        long changed = JARS.stream()
                .mapToLong(jar -> jar.toFile().lastModified())
                .max()
                .orElseThrow();
        Path directory = Path.of("target", "archives").toAbsolutePath();
        System.setProperty(
                RegentJvm.ARCHIVE, directory.resolve(changed + ".classes").toString());
        ClassArchive.prepare(System.out::println);
    }
}
