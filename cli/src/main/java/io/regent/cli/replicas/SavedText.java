package io.regent.cli.replicas;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The characters of a file as editors and shells save it: in UTF-8 or UTF-16, with any kind of blank. One thread. */
final class SavedText extends Reader {
    private static final int BUFFER_BYTES = 64 * 1024;
    /** What word processors and web pages leave in place of a space, and the byte order mark. */
    private static final String OTHER_BLANKS = "\u00a0\u2007\u2009\u202f\u200b\ufeff";

    private final Reader decoded;

    /** Closes the stream when it is closed. */
    SavedText(InputStream bytes) throws IOException {
        PushbackInputStream input = new PushbackInputStream(new BufferedInputStream(bytes, BUFFER_BYTES), 3);
        byte[] start = input.readNBytes(3);
        String hex = HexFormat.of().formatHex(start);
        int markBytes = hex.equals("efbbbf") ? 3 : hex.startsWith("fffe") || hex.startsWith("feff") ? 2 : 0;
        input.unread(start, markBytes, start.length - markBytes);
        decoded = new InputStreamReader(input, charset(hex));
    }

    /** Without a byte order mark, UTF-16 shows in the zero byte of the first character. */
    private static Charset charset(String hex) {
        if (hex.startsWith("feff") || hex.startsWith("00")) {
            return StandardCharsets.UTF_16BE;
        }
        return hex.startsWith("fffe") || hex.startsWith("00", 2) ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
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
