package io.regent.admin.common;

import com.google.common.base.Utf8;
import com.google.common.io.ByteStreams;
import com.google.common.io.CharStreams;
import io.regent.broker.config.PropertiesFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The characters of a file as editors and shells save it: in UTF-8 or UTF-16, with any kind of blank. One thread. */
public final class SavedText extends Reader {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Enough for any byte order mark, and for two characters in UTF-16. */
    private static final int START_BYTES = 4;

    /** Far more than anybody types. The limit ends the reading of a device or an endless pipe. */
    private static final int MAX_SMALL_BYTES = 16 * 1024 * 1024;

    /** What word processors and web pages leave in place of a space, and the byte order mark. */
    private static final String OTHER_BLANKS = "\u00a0\u2007\u2009\u202f\u200b\ufeff";

    private final Reader decoded;

    /** Closes the stream when it is closed. */
    public SavedText(InputStream bytes) throws IOException {
        this(bytes, StandardCharsets.UTF_8);
    }

    private SavedText(InputStream bytes, Charset otherwise) throws IOException {
        PushbackInputStream input = new PushbackInputStream(new BufferedInputStream(bytes, BUFFER_BYTES), START_BYTES);
        byte[] start = input.readNBytes(START_BYTES);
        String hex = HexFormat.of().formatHex(start);
        int markBytes = hex.startsWith("efbbbf") ? 3 : hex.startsWith("fffe") || hex.startsWith("feff") ? 2 : 0;
        input.unread(start, markBytes, start.length - markBytes);
        decoded = new InputStreamReader(input, utf16(hex).orElse(otherwise));
    }

    /**
     * The lines of a small file, which may also be in Windows' code page. It is read once, so it may be a pipe;
     * {@code -} is standard input.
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
            Charset charset = Utf8.isWellFormed(bytes) ? StandardCharsets.UTF_8 : Charset.forName("windows-1252");
            String text = CharStreams.toString(new SavedText(new ByteArrayInputStream(bytes), charset));
            if (text.contains("\0")) {
                throw new CommandFailure(name + " is not text in one encoding; save it as plain text in UTF-8");
            }
            return text.lines().toList();
        } catch (AccessDeniedException e) {
            throw new CommandFailure("cannot read " + name + ": permission denied", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + name + ": " + e.getMessage(), e);
        }
    }

    /** Without a byte order mark, UTF-16 shows in a zero byte of the first two characters. */
    private static Optional<Charset> utf16(String hex) {
        if (hex.startsWith("fffe")) {
            return Optional.of(StandardCharsets.UTF_16LE);
        }
        if (hex.startsWith("feff") || hex.startsWith("00") || hex.startsWith("00", 4)) {
            return Optional.of(StandardCharsets.UTF_16BE);
        }
        return hex.startsWith("00", 2) || hex.startsWith("00", 6)
                ? Optional.of(StandardCharsets.UTF_16LE)
                : Optional.empty();
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = decoded.read(buffer, offset, length);
        for (int i = offset; i < offset + count; i++) {
            if (buffer[i] > Byte.MAX_VALUE && OTHER_BLANKS.indexOf(buffer[i]) >= 0) {
                buffer[i] = ' ';
            }
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        decoded.close();
    }
}
