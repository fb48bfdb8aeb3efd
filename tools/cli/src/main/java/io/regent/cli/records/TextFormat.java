package io.regent.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Records as lines of text, in both directions: the headers, the key and the value, with a separator after the first
 * two. Headers are {@code name=value} with commas between them, and percent-encoded. An empty key stands for none. Keys
 * and values are not encoded.
 *
 * <p>Immutable.
 */
final class TextFormat {
    private static final byte[] EMPTY = {};
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final boolean hasHeaders;
    private final boolean hasKey;
    private final byte[] separator;

    /** @param separator as typed, where {@code \t} stands for a tab; null for a tab */
    TextFormat(boolean hasHeaders, boolean hasKey, String separator) {
        if (separator != null && (separator.isEmpty() || separator.contains("\n"))) {
            throw new CommandFailure("--key-separator cannot be empty or contain a line break");
        }
        if (hasHeaders && separator != null && separator.matches("[%,=\\p{Alnum}].*")) {
            throw new CommandFailure(
                    "with headers, --key-separator cannot begin with a letter, a digit, a comma, = or %");
        }
        this.hasHeaders = hasHeaders;
        this.hasKey = hasKey;
        this.separator = argument("--key-separator", separator == null ? "\t" : separator.replace("\\t", "\t"));
    }

    /**
     * The UTF-8 bytes of an option's value.
     *
     * @throws CommandFailure if the JVM has lost some of them, as it does in an ASCII locale
     */
    static byte[] argument(String option, String value) {
        if (value.indexOf('\ufffd') >= 0) {
            throw new CommandFailure(
                    option + " has characters that the locale cannot decode; set LC_ALL=C.UTF-8, and give it in UTF-8");
        }
        return value.getBytes(UTF_8);
    }

    /** @param shown is applied to each field */
    byte[] format(ConsumerRecord<byte[], byte[]> record, UnaryOperator<byte[]> shown) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        if (hasHeaders) {
            line.writeBytes(Streams.stream(record.headers())
                    .map(header -> encode(header.key().getBytes(UTF_8))
                            + (header.value() == null ? "" : "=" + encode(header.value())))
                    .collect(Collectors.joining(","))
                    .getBytes(UTF_8));
            line.writeBytes(separator);
        }
        if (hasKey) {
            line.writeBytes(shown.apply(Objects.requireNonNullElse(record.key(), EMPTY)));
            line.writeBytes(separator);
        }
        line.writeBytes(shown.apply(Objects.requireNonNullElse(record.value(), EMPTY)));
        line.write('\n');
        return line.toByteArray();
    }

    Message parse(byte[] line) throws Message.Malformed {
        byte[] rest = line;
        List<Header> headers = List.of();
        byte[] key = null;
        if (hasHeaders) {
            int end = endOfField(rest, "headers");
            headers = parseHeaders(new String(rest, 0, end, ISO_8859_1));
            rest = Arrays.copyOfRange(rest, end + separator.length, rest.length);
        }
        if (hasKey) {
            int end = endOfField(rest, "key");
            key = end == 0 ? null : Arrays.copyOf(rest, end);
            rest = Arrays.copyOfRange(rest, end + separator.length, rest.length);
        }
        return new Message(key, rest, headers, Optional.empty());
    }

    private int endOfField(byte[] text, String field) throws Message.Malformed {
        int end = Bytes.indexOf(text, separator);
        if (end < 0) {
            throw new Message.Malformed(
                    "has no '" + new String(separator, UTF_8).replace("\t", "\\t") + "' after its " + field);
        }
        return end;
    }

    private static List<Header> parseHeaders(String text) throws Message.Malformed {
        List<Header> headers = new ArrayList<>();
        for (String header : Splitter.on(',').omitEmptyStrings().split(text)) {
            List<String> parts = Splitter.on('=').limit(2).splitToList(header);
            headers.add(new RecordHeader(
                    new String(decode(parts.getFirst()), UTF_8), parts.size() == 1 ? null : decode(parts.getLast())));
        }
        return headers;
    }

    private String encode(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte each : bytes) {
            boolean isPlain = each >= ' ' && each <= '~' && "%,=".indexOf(each) < 0 && each != separator[0];
            text.append(isPlain ? Character.toString(each) : "%" + HEX.toHexDigits(each));
        }
        return text.toString();
    }

    private static byte[] decode(String text) throws Message.Malformed {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
        } catch (IllegalArgumentException e) {
            throw new Message.Malformed(
                    "has a header with a % that two hexadecimal digits do not follow; write %25 for a percent sign");
        }
    }

    /** For a terminal: escapes control characters, and shows bytes that are not UTF-8 as {@code \xNN}. */
    static byte[] printable(byte[] bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        StringBuilder text = new StringBuilder();
        while (in.hasRemaining()) {
            boolean isInvalid = decoder.decode(in, decoded.clear(), true).isError();
            text.append(decoded.flip());
            if (isInvalid) {
                text.append("\\x").append(HEX.toHexDigits(in.get()));
            }
        }
        return Printable.of(text.toString()).getBytes(UTF_8);
    }
}
