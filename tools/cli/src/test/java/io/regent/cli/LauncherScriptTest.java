package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code bin/regent} starts in a package, on a Java that only prints its arguments. */
class LauncherScriptTest {
    private static final Path SCRIPT = Path.of("../..", "bin", "regent");

    @TempDir
    private Path directory;

    private Path home;

    @BeforeEach
    void unpack() throws IOException {
        home = directory.toRealPath().resolve("it's a päckage");
        Files.createDirectories(home.resolve("bin"));
        Files.createDirectories(home.resolve("lib"));
        Files.copy(SCRIPT, home.resolve("bin/regent"));
        Files.writeString(home.resolve("lib/cli-1.0.jar"), "one build");
    }

    @ParameterizedTest
    @ValueSource(strings = {"25", "25.0.3", "30.0.1"})
    void everySupportedJavaGetsTheOptionsForMemory(String version) throws Exception {
        assertThat(run(java(version, release(version, "Any")), "broker"))
                .contains(
                        "-XX:TrimNativeHeapInterval=5000",
                        "-Xlog:trimnative=off",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseCompactObjectHeaders");
    }

    /** The option also reaches the nodes that a command starts, through {@code regent.jvm.options}. */
    @ParameterizedTest
    @ValueSource(strings = {"broker", "zookeeper", "cluster", "produce"})
    void noJvmDecodesBase64WithTheFlawedIntrinsic(String command) throws Exception {
        assertThat(run(java("25.0.3", release("25.0.3", "Any")), command))
                .contains("-XX:-UseBASE64Intrinsics")
                .anyMatch(option -> option.matches("-Dregent.jvm.options=.*-XX:-UseBASE64Intrinsics.*"));
    }

    @Test
    void aJavaOlderThan25IsPassedOver() throws Exception {
        Files.move(java("24.0.2", release("24.0.2", "Old")), home.resolve("runtime"));

        assertThat(archive(run(java("25", release("25", "New")), "broker"))).contains("-New-");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_402", "11.0.22", "26"})
    void thePackagesOwnRuntimeIsPreferredToJavaHome(String version) throws Exception {
        Files.move(java("25", release("25", "Own")), home.resolve("runtime"));

        assertThat(archive(run(java(version, release(version, "Any")), "broker")))
                .contains("-Own-");
    }

    @Test
    void aJavaWithoutAReleaseFileIsAskedForItsVersion() throws Exception {
        assertThat(archive(run(java("25.0.2", null), "broker"))).contains("25.0.2+7-LTS");
    }

    @Test
    void theUsersOptionsReachTheJvmAsTheyAreAndLast() throws Exception {
        List<String> arguments = run(
                java("25.0.5", release("25.0.5", "Any")),
                Map.of("REGENT_HEAP_OPTS", "-Xmx2g", "REGENT_JVM_OPTS", "-XX:+UseZGCC -Dfiles=*"),
                "broker",
                "a file.properties");
        assertThat(arguments)
                .containsSubsequence(
                        "-cp",
                        home + "/lib/cli-1.0.jar",
                        "@" + home + "/conf/broker.jvm",
                        "-Xms0",
                        "-Xmx2g",
                        "-XX:+UseZGCC",
                        "-Dfiles=*",
                        "io.regent.cli.Main",
                        "broker",
                        "a file.properties")
                .doesNotContain("-XX:+IgnoreUnrecognizedVMOptions");
    }

    @ParameterizedTest
    @CsvSource({"broker", "zookeeper"})
    void aServerTakesTheVariablesOfKafkasScripts(String server) throws Exception {
        Path java = java("25", release("25", "Any"));
        String jmx = "-Dcom.sun.management.jmxremote.";
        assertThat(run(
                        java,
                        Map.of(
                                "JMX_PORT",
                                "9999",
                                "KAFKA_OPTS",
                                "-Da=* -Db=1",
                                "REGENT_JVM_OPTS",
                                "-Db=2",
                                "CLASSPATH",
                                "/my plugins/*"),
                        server))
                .contains(
                        home + "/lib/cli-1.0.jar:/my plugins/*",
                        jmx + "port=9999",
                        jmx + "rmi.port=9999",
                        jmx + "authenticate=false")
                .containsSubsequence("-Da=*", "-Db=1", "-Db=2");
        assertThat(run(java, Map.of("JMX_PORT", "9999", "KAFKA_JMX_OPTS", jmx + "rmi.port=1"), server))
                .containsSubsequence(jmx + "rmi.port=9999", jmx + "rmi.port=1")
                .doesNotContain(jmx + "authenticate=false");
        assertThat(run(java, server)).noneMatch(argument -> argument.startsWith(jmx));
    }

    @Test
    void jmxListensOnlyOnLoopbackUnlessItHasOptions() throws Exception {
        Path java = java("25", release("25", "Any"));
        String[] loopback = {"-Dcom.sun.management.jmxremote.host=127.0.0.1", "-Djava.rmi.server.hostname=127.0.0.1"};

        assertThat(run(java, Map.of("JMX_PORT", "9999"), "broker")).contains(loopback);
        assertThat(run(java, Map.of("JMX_PORT", "9999", "KAFKA_JMX_OPTS", "-Da=1"), "broker"))
                .doesNotContain(loopback);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx2g, true", "-XX:MaxRAMPercentage=75, false"})
    void java27GetsTheMarkingThresholdUnderItsNewName(String heap, boolean keepsLimit) throws Exception {
        Files.copy(
                Path.of("../../conf/broker.jvm"),
                Files.createDirectory(home.resolve("conf")).resolve("broker.jvm"));

        List<String> arguments = run(java("27", release("27", "Any")), Map.of("REGENT_HEAP_OPTS", heap), "broker");

        assertThat(arguments)
                .containsSubsequence("-XX:G1IHOP=80", heap)
                .noneMatch(argument -> argument.startsWith("-XX:Initiating"));
        assertThat(arguments.contains("-Xmx1G")).isEqualTo(keepsLimit);
    }

    @Test
    void aShareOfTheMemoryReplacesOnlyTheFixedHeapLimit() throws Exception {
        Files.copy(
                Path.of("../../conf/broker.jvm"),
                Files.createDirectory(home.resolve("conf")).resolve("broker.jvm"));

        assertThat(run(
                        java("25", release("25", "Any")),
                        Map.of("KAFKA_HEAP_OPTS", "-XX:MaxRAMPercentage=75"),
                        "broker"))
                .containsSubsequence("-XX:+UseG1GC", "-XX:MaxRAMPercentage=75")
                .noneMatch(argument -> argument.startsWith("-Xmx"));
    }

    @Test
    void aBrokerTakesKafkasHeapOptionsUnlessItHasRegents() throws Exception {
        Path java = java("25", release("25", "Any"));

        assertThat(run(java, Map.of("KAFKA_HEAP_OPTS", "-Xmx1g"), "broker")).contains("-Xmx1g");
        assertThat(run(java, Map.of("KAFKA_HEAP_OPTS", "-Xmx1g", "REGENT_HEAP_OPTS", "-Xmx2g"), "broker"))
                .contains("-Xmx2g")
                .doesNotContain("-Xmx1g");
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "replicas", "maintenance", "controller", "backup", "migrate"})
    void aCommandThatReadsZooKeeperGetsTheLoginAndPlugInsOfTheNodeButNotItsPorts(String command) throws Exception {
        String options = "-javaagent:exporter.jar=9999 -Da=1 -Xss2m -Dcom.sun.management.jmxremote.port=9999";
        Map<String, String> ofNode = Map.of("KAFKA_OPTS", options, "CLASSPATH", "/plugins/*", "JMX_PORT", "9999");
        assertThat(run(java("25", release("25", "Any")), ofNode, command))
                .contains("-Da=1", home + "/lib/cli-1.0.jar:/plugins/*", "-Xmx2g", "-Xss2m")
                .noneMatch(line -> line.contains("jmxremote") || line.startsWith("-javaagent"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic",
                "produce",
                "consume",
                "group",
                "user",
                "acl",
                "quota",
                "health",
                "brokers",
                "clients",
                "feature",
                "disks",
                "config",
                "transaction"
            })
    void aClientCommandGetsThePropertiesOfKafkaOptsButNotThePortsOfABroker(String command) throws Exception {
        String ofBroker = "-javaagent:exporter.jar=9999 -Da=1 -Dcom.sun.management.jmxremote.port=9999";
        assertThat(run(java("25", release("25", "Any")), Map.of("KAFKA_OPTS", ofBroker), command))
                .contains("-Da=1")
                .noneMatch(line -> line.endsWith("=9999"));
    }

    @Test
    void aClusterSaysThatItsNodesCannotShareAJmxPort() throws Exception {
        assertThat(run(java("25", release("25", "Any")), Map.of("JMX_PORT", "9999"), "cluster", "up"))
                .anyMatch(line -> line.contains("JMX_PORT"))
                .noneMatch(line -> line.contains("jmxremote"));
    }

    @Test
    void anArchiveBelongsToOneBuildAndOneJava() throws Exception {
        String first = archive(run(java("25.0.5", release("25.0.5", "One")), "broker"));
        assertThat(first).startsWith(directory.toRealPath() + "/cache/").contains("One-25.0.5");
        assertThat(archive(run(java("25.0.5", release("25.0.5", "Another")), "broker")))
                .isNotEqualTo(first);
        assertThat(archive(run(java("25.0.6", release("25.0.6", "One")), "broker")))
                .isNotEqualTo(first);
        Files.writeString(home.resolve("lib/cli-1.0.jar"), "next build");
        assertThat(archive(run(java("25.0.5", release("25.0.5", "One")), "broker")))
                .isNotEqualTo(first);
    }

    @Test
    void anArchiveIsUsedOnceItExistsWithItsProfiles() throws Exception {
        Path java = java("25", release("25", "Any"));
        Path archive = Path.of(archive(run(java, "broker")));
        assertThat(run(java, "broker")).doesNotContain("-XX:AOTCache=" + archive);
        Files.createDirectories(archive.getParent());
        Files.createFile(archive);
        assertThat(run(java, "broker")).contains("-XX:AOTCache=" + archive);
    }

    @Test
    void onlyShortCommandsPreferTheirOwnArchive() throws Exception {
        Path java = java("25", release("25", "Any"));
        Path archive = Path.of(archive(run(java, "broker")));
        Files.createDirectories(archive.getParent());
        Files.createFile(archive);
        String ofServers = "-XX:AOTCache=" + archive;
        assertThat(run(java, "topic")).contains(ofServers);

        String ofCommands = "-XX:SharedArchiveFile=" + Files.createFile(Path.of(archive + "-commands"));

        assertThat(run(java, "topic")).contains(ofCommands).doesNotContain(ofServers);
        assertThat(run(java, "broker")).contains(ofServers).doesNotContain(ofCommands, "-XX:ArchiveRelocationMode=0");
    }

    @ParameterizedTest
    @CsvSource({
        "topic, JAVA_TOOL_OPTIONS, -XX:AOTMode=off, AOTCache",
        "check, KAFKA_OPTS, -XX:AOTMode=auto, AOTCache",
        "topic, JAVA_TOOL_OPTIONS, -Xshare:auto, SharedArchiveFile",
        "topic, REGENT_JVM_OPTS, -XX:AOTConfiguration=a, ''",
        "broker, JDK_JAVA_OPTIONS, -Xshare:off, ''",
        "broker, _JAVA_OPTIONS, -XX:SharedArchiveFile=a, ''",
        "broker, REGENT_JVM_OPTS, -XX:AOTMode=on, AOTCache",
        "broker, broker.jvm, -Xshare:off # slower, ''",
        "broker, broker.jvm, # -Xshare:off, AOTCache",
    })
    void noArchiveIsGivenThatJavaWouldRefuseBesideTheUsersOptions(
            String command, String source, String option, String expected) throws Exception {
        Path java = java("25", release("25", "Any"));
        Path archive = Path.of(archive(run(java, "broker")));
        Files.createDirectories(archive.getParent());
        Files.createFile(archive);
        Files.createFile(Path.of(archive + "-commands"));
        boolean isFile = source.equals("broker.jvm");
        Files.writeString(Files.createDirectory(home.resolve("conf")).resolve("broker.jvm"), isFile ? option : "");

        assertThat(run(java, isFile ? Map.of() : Map.of(source, option), command).stream()
                        .filter(argument -> argument.startsWith("-XX:") && argument.contains(archive.toString()))
                        .map(argument -> argument.substring("-XX:".length(), argument.indexOf('=')))
                        .findAny()
                        .orElse(""))
                .isEqualTo(expected);
    }

    @Test
    void symlinksLeadToThePackage() throws Exception {
        Path java = java("25", release("25", "Any"));
        Path link = Files.createSymbolicLink(directory.resolve("absolute"), home.resolve("bin/regent"));
        Path second = Files.createSymbolicLink(directory.resolve("relative"), link.getFileName());
        assertThat(run(second, java, Map.of(), "--version")).contains("-Dregent.home=" + home);
    }

    private static String archive(List<String> arguments) {
        String option = "-Dregent.jvm.archive=";
        return arguments.stream()
                .filter(argument -> argument.startsWith(option))
                .findFirst()
                .orElseThrow()
                .substring(option.length());
    }

    private static String release(String version, String vendor) {
        return "IMPLEMENTOR=\"" + vendor + "\"\nJAVA_RUNTIME_VERSION=\"" + version + "+7\"\nJAVA_VERSION=\"" + version
                + "\"\n";
    }

    /**
     * A Java that prints its arguments, a line each, and the text of a piped argument file. Its file "release" has this
     * text; null for no such file.
     */
    private Path java(String version, String release) throws IOException {
        Path installation = Files.createTempDirectory(directory, "java");
        Path program = Files.createDirectory(installation.resolve("bin")).resolve("java");
        Files.writeString(program, """
                #!/bin/sh
                if [ "$1" = -version ]; then
                    echo 'openjdk version "%1$s" 2026-01-20' >&2
                    echo 'OpenJDK Runtime Environment (build %1$s+7-LTS)' >&2
                else
                    for argument; do
                        case $argument in
                            @/dev/fd/*) cat "${argument#@}" ;;
                            *) printf '%%s\\n' "$argument" ;;
                        esac
                    done
                fi
                """.formatted(version));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        if (release != null) {
            Files.writeString(installation.resolve("release"), release);
        }
        return installation;
    }

    private List<String> run(Path java, String... arguments) throws Exception {
        return run(java, Map.of(), arguments);
    }

    private List<String> run(Path java, Map<String, String> environment, String... arguments) throws Exception {
        return run(home.resolve("bin/regent"), java, environment, arguments);
    }

    private List<String> run(Path script, Path java, Map<String, String> environment, String... arguments)
            throws Exception {
        List<String> command = new ArrayList<>(List.of("/bin/sh", script.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().put("JAVA_HOME", java.toString());
        builder.environment().put("REGENT_CACHE_DIR", directory.toRealPath() + "/cache");
        builder.environment().putAll(environment);
        Process process = builder.start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(lines.toString()).isZero();
        return lines;
    }
}
