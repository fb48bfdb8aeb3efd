package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands of servers say about a file with which nothing starts. */
class ServerFileTest {

    @TempDir
    private Path directory;

    private static String refusal(String... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(Main.run(arguments, out, out)).isEqualTo(Main.FAILURE);
        return printed.toString();
    }

    @Test
    void aDirectoryIsCalledOne() throws IOException {
        assertThat(refusal("broker", directory.toString())).contains(directory + " is a directory, not a file");
        assertThat(refusal("check", directory.toString())).contains(directory + " is a directory");
        Path inside = Files.createFile(directory.resolve("server.properties"));
        assertThat(refusal("broker", directory.toString())).contains("did you mean " + inside + "?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "check"})
    void aRefusalComesWithTheSurprisesOfTheFile(String command) throws IOException {
        Path file = Files.writeString(directory.resolve("saved"), "log.dirs=/a\\\nzookeeper.connect=127.0.0.1:1\n");
        assertThat(refusal(command, file.toString()).replaceAll("\\s+", " "))
                .contains(
                        "the address of ZooKeeper is required",
                        "line 1: the value of log.dirs includes the line with zookeeper.connect");
    }

    @Test
    void anAuthorizerThatCannotBeUsedIsRefusedWithTheReason() throws IOException {
        Path file = Files.writeString(
                directory.resolve("saved"),
                "zookeeper.connect=127.0.0.1:1\nauthorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        assertThat(refusal("broker", file.toString())).contains("it gets its ACLs from KRaft", "AclAuthorizer");
    }
}
