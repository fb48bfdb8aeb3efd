package io.regent.admin.common;

import com.google.common.io.ByteStreams;
import com.google.common.io.CharStreams;
import io.regent.broker.config.PropertiesFile;
import io.regent.common.Printable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.input.BOMInputStream;

/** Reads the text of a file in UTF-8, which may begin with a byte order mark. Stateless. */
public final class SavedText {
    /** Far more than anybody types. The limit ends the reading of a device or an endless pipe. */
    private static final int MAX_SMALL_BYTES = 16 * 1024 * 1024;

    private SavedText() {}

    /** Returns a reader that throws a {@link CharacterCodingException} at bytes that are not UTF-8. */
    public static Reader reader(InputStream bytes) throws IOException {
        return new InputStreamReader(
                BOMInputStream.builder().setInputStream(bytes).get(), StandardCharsets.UTF_8.newDecoder());
    }

    /** Returns the refusal of a file that cannot be decoded, or that has a zero byte, which no text has. */
    public static CommandFailure notUtf8(String name) {
        return new CommandFailure(Printable.of(name + " is not text in UTF-8; save it as UTF-8"));
    }

    /**
     * Returns the lines of a small file. It is read once, so it may be a pipe; {@code -} is standard input. A byte
     * order mark is skipped before any line, because a file that was joined from several has one before each part.
     *
     * @throws CommandFailure naming the file and why it cannot be read
     */
    public static List<String> lines(Path file) {
        InputFile.require(file);
        String name = PropertiesFile.nameOf(file);
        try (InputStream in = PropertiesFile.isStandardInput(file) ? System.in : Files.newInputStream(file)) {
            byte[] bytes = ByteStreams.toByteArray(ByteStreams.limit(in, MAX_SMALL_BYTES + 1L));
            if (bytes.length > MAX_SMALL_BYTES) {
                throw new CommandFailure(name + " is larger than " + (MAX_SMALL_BYTES >> 20) + " MB");
            }
            String text = CharStreams.toString(reader(new ByteArrayInputStream(bytes)));
            if (text.contains("\0")) {
                throw notUtf8(name);
            }
            return text.replaceAll("(?m)^\ufeff", "").lines().toList();
        } catch (CharacterCodingException e) {
            throw notUtf8(name);
        } catch (AccessDeniedException e) {
            throw new CommandFailure("cannot read " + name + ": permission denied", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + name + ": " + e.getMessage(), e);
        }
    }
}
