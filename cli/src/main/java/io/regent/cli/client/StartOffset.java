package io.regent.cli.client;

import com.google.common.collect.ImmutableMap;
import io.regent.cli.common.Terminal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Where {@code consume} starts in each partition. Immutable.
 *
 * @param distance in offsets: from 0, or back from the end
 */
record StartOffset(boolean fromEnd, long distance) {
    static final StartOffset BEGINNING = new StartOffset(false, 0);
    static final StartOffset END = new StartOffset(true, 0);

    private static final Map<String, StartOffset> WORDS = ImmutableMap.of(
            "beginning", BEGINNING, "start", BEGINNING, "earliest", BEGINNING, "end", END, "latest", END);

    /** For {@code --offset}. */
    static final class Converter implements ITypeConverter<StartOffset> {
        @Override
        public StartOffset convert(String text) {
            String word = text.strip().toLowerCase(Locale.ROOT);
            if (word.matches("-?\\d{1,18}")) {
                return new StartOffset(word.startsWith("-"), Math.abs(Long.parseLong(word)));
            }
            return Optional.ofNullable(WORDS.get(word))
                    .orElseThrow(() -> new TypeConversionException("'" + Terminal.printable(text)
                            + "' is not beginning, end, an offset such as 42, or a distance from the end such as -10"));
        }
    }

    /** The nearest offset that a log with these bounds has. */
    long within(long start, long end) {
        return Math.max(start, Math.min(end, fromEnd ? end - distance : distance));
    }
}
