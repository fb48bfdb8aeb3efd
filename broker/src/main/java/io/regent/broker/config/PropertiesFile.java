package io.regent.broker.config;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * A properties file, read exactly as Apache Kafka and ZooKeeper read it: by Java's rules, in ISO 8859-1. Immutable.
 *
 * <p>Unlike them, it refuses a file in which a byte order mark or UTF-16 hides a key. Reading that key instead could
 * move a node that has run without its {@code log.dirs} to an empty directory.
 *
 * @param values with the overrides applied
 * @param warnings where those rules surprise people; each names the file, the line and the key, and none a value
 */
public record PropertiesFile(Map<String, String> values, List<String> warnings) {
    /** Such a line is read as a key, which must not be logged. */
    public static final Pattern LINE_OF_PEM = Pattern.compile("(?=.*[A-Z])(?=.*[a-z])[A-Za-z0-9+/]{32,}");

    /** Far more than a file with certificates takes. The limit ends the reading of a device or an endless pipe. */
    private static final int MAX_BYTES = 16 * 1024 * 1024;

    /**
     * Reads the file once, so it may be a pipe; {@code -} is standard input.
     *
     * @throws ConfigException naming the file and the cause
     */
    public static PropertiesFile read(Path file, Map<String, String> overrides) {
        return parse(nameOf(file), textOf(file), overrides);
    }

    /**
     * As {@link #read}, but skips a byte order mark before a line, for a file that no node starts from. Files that were
     * joined can have one before any line.
     */
    public static PropertiesFile readSkippingMarks(Path file) {
        return parse(nameOf(file), textOf(file).replaceAll("(?m)^" + PropertyLine.BYTE_ORDER_MARK, ""), Map.of());
    }

    private static String textOf(Path file) {
        String name = nameOf(file);
        if (Files.isDirectory(file)) {
            throw unusable(name, "is a directory");
        }
        byte[] bytes;
        try (InputStream in = isStandardInput(file) ? System.in : Files.newInputStream(file)) {
            bytes = ByteStreams.toByteArray(ByteStreams.limit(in, MAX_BYTES + 1L));
        } catch (NoSuchFileException e) {
            throw unusable(name, "does not exist");
        } catch (AccessDeniedException e) {
            throw unusable(name, "cannot be read: permission denied");
        } catch (IOException e) {
            throw unusable(name, "cannot be read: " + e.getMessage());
        }
        if (bytes.length > MAX_BYTES) {
            throw unusable(name, "is larger than " + (MAX_BYTES >> 20) + " MB");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** {@code /dev/stdin} counts too, since it cannot be opened if standard input is a socket. */
    public static boolean isStandardInput(Path file) {
        return file.toString().equals("-") || file.toString().equals("/dev/stdin");
    }

    /** The file's name in messages. */
    public static String nameOf(Path file) {
        return isStandardInput(file) ? "standard input" : file.toString();
    }

    private static ConfigException unusable(String name, String why) {
        return new ConfigException("The configuration file " + name + " " + why);
    }

    /** @param text a character for each byte */
    static PropertiesFile parse(String name, String text, Map<String, String> overrides) {
        if (text.startsWith("\u00ff\u00fe") || text.startsWith("\u00fe\u00ff") || text.lastIndexOf('\0', 1) >= 0) {
            throw unusable(name, "is in UTF-16; save it as ASCII or ISO 8859-1");
        }
        List<Entry> entries = PropertyLine.split(text).stream()
                .flatMap(line -> Entry.of(name, line).stream())
                .toList();
        entries.forEach(entry -> refuseHiddenKey(name, entry.line()));
        Map<String, String> values = PropertyLine.parse(text);
        // Java reads a mark before a comment or a blank line as a key.
        values.keySet().removeIf(key -> key.startsWith(PropertyLine.BYTE_ORDER_MARK));
        values.putAll(overrides);
        return new PropertiesFile(
                Collections.unmodifiableMap(values), warnings(name, entries, values, overrides.keySet()));
    }

    private static void refuseHiddenKey(String file, PropertyLine line) {
        if (line.hasKeyAfterMark()) {
            throw new ConfigException(
                    place(file, line) + "a byte order mark hides " + line.name().orElse("the key")
                            + "; save the file without the mark. The key then takes effect, so check its value first");
        }
        if (line.hasKeyInUtf16()) {
            throw new ConfigException(
                    place(file, line) + "the line is in UTF-16; save the whole file as ASCII or ISO 8859-1");
        }
    }

    private record Entry(PropertyLine line, String key, String value) {

        static Optional<Entry> of(String file, PropertyLine line) {
            try {
                return PropertyLine.parse(line.text()).entrySet().stream()
                        .findFirst()
                        .map(read -> new Entry(line, read.getKey(), read.getValue()));
            } catch (IllegalArgumentException e) {
                throw new ConfigException(
                        place(file, line) + line.name().orElse("the line")
                                + " has a \\u without four hexadecimal digits after it; write each backslash twice, or / in a path");
            }
        }
    }

    private static List<String> warnings(
            String file, List<Entry> entries, Map<String, String> values, Set<String> overridden) {
        Set<String> providers = new HashSet<>(List.of(values.getOrDefault(AbstractConfig.CONFIG_PROVIDERS_CONFIG, "")
                .strip()
                .split("\\s*,\\s*", -1)));
        Map<String, Entry> inForce = new HashMap<>();
        entries.forEach(entry -> inForce.put(entry.key(), entry));
        List<String> warnings = new ArrayList<>();
        for (Entry entry : entries) {
            if (!overridden.contains(entry.key())) {
                for (String surprise : surprises(entry, inForce.get(entry.key()).line(), providers)) {
                    warnings.add(place(file, entry.line()) + surprise);
                }
            }
        }
        return List.copyOf(warnings);
    }

    /** @param last the last line with the entry's key */
    private static List<String> surprises(Entry entry, PropertyLine last, Set<String> providers) {
        PropertyLine line = entry.line();
        if (line.name().isEmpty()) {
            return List.of();
        }
        String key = line.name().get();
        if (line.number() != last.number()) {
            return List.of(key + " is set again in line " + last.number() + ", which wins; remove one of them");
        }
        // Most files are plain throughout, and the start of their broker does not pay for compiling the patterns.
        return line.isPlain() ? List.of() : PropertySurprises.of(line, key, entry.value(), providers);
    }

    private static String place(String file, PropertyLine line) {
        return file + ", line " + line.number() + ": ";
    }

    /**
     * A refusal of these values, and a line for each warning: a file that looks right in an editor may be the cause.
     */
    public String withWarnings(String refusal) {
        return Stream.concat(Stream.of(refusal), warnings.stream()).collect(Collectors.joining("\n  "));
    }

    /** Shows no values, as some are passwords. */
    @Override
    public String toString() {
        return "PropertiesFile" + values.keySet();
    }
}
