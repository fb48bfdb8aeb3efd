package io.regent.cli.user;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.broker.config.PropertiesFile;
import io.regent.common.Printable;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Reads a password from a prompt, standard input or a file. No option takes it, since other users can read a process's
 * arguments.
 */
final class PasswordOption {

    /** Longer input is the wrong file. */
    private static final int MAX_BYTES = 4_096;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "A file whose only line is the password (default: ask on a terminal, otherwise read standard input).")
    private Path file = Path.of("-");

    /** @throws CommandFailure without quoting the input */
    String read(String user) {
        try {
            if (PropertiesFile.isStandardInput(file)) {
                return Boolean.getBoolean("regent.stdin.terminal")
                        ? prompt(user)
                        : onlyLine(System.in, "standard input");
            }
            InputFile.require(file);
            try (InputStream in = Files.newInputStream(file)) {
                return onlyLine(in, file.toString());
            }
        } catch (CharacterCodingException e) {
            throw new CommandFailure("the password is not valid UTF-8", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot read the password: " + e, e);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console if standard output is redirected.
    private static String prompt(String user) {
        Console console = System.console();
        if (console == null) {
            throw new CommandFailure(
                    "cannot hide a typed password while the output is redirected; use --password-file");
        }
        char[] password = console.readPassword("Password for %s: ", Printable.of(user));
        if (password == null || password.length == 0) {
            throw new CommandFailure("the password is empty");
        }
        if (!Arrays.equals(password, console.readPassword("Repeat the password: "))) {
            throw new CommandFailure("the passwords differ; nothing was changed");
        }
        return new String(password);
    }

    /** Drops a byte order mark and the line's end. Spaces belong to the password. */
    private static String onlyLine(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new CommandFailure(source + " has more than " + MAX_BYTES + " bytes; it must hold only the password");
        }
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
        List<String> lines = text.replaceFirst("^\\uFEFF", "")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.size() != 1) {
            throw new CommandFailure(source + (lines.isEmpty() ? " is empty" : " has several lines")
                    + "; it must hold the password as one line");
        }
        return lines.getFirst();
    }
}
