package io.regent.broker.config;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Edits the text of a properties file, and keeps its comments and its order. Pure. */
public final class PropertiesText {
    private PropertiesText() {}

    /**
     * A text that has exactly these values. An entry that is changed or removed stays as a comment.
     *
     * @param text a character for each byte, as is the result
     * @param heading the comment above the new keys, which come last
     */
    public static String edit(String text, Map<String, String> values, String heading) {
        // The empty line ends an entry that has a backslash at the end of the file.
        String whole = text.lines().collect(Collectors.joining("\n", "", "\n"));
        List<String> lines = new ArrayList<>(Splitter.on('\n').splitToList(whole));
        Map<String, String> unwritten = new LinkedHashMap<>(values);
        // Of several entries with one key, the last one counts.
        for (PropertyLine line : PropertyLine.split(whole).reversed()) {
            PropertyLine.parse(line.text()).forEach((key, value) -> {
                String wanted = unwritten.remove(key);
                if (!value.equals(wanted)) {
                    List<String> entry = lines.subList(
                            line.number() - 1,
                            line.number() + CharMatcher.is('\n').countIn(line.text()));
                    entry.replaceAll("#"::concat);
                    if (wanted != null) {
                        entry.add(entry(key, wanted));
                    }
                }
            });
        }
        lines.add("# " + heading);
        unwritten.forEach((key, value) -> lines.add(entry(key, value)));
        return String.join("\n", lines) + "\n";
    }

    /** Unlike {@link java.util.Properties#store}, it leaves the colons and equal signs of a value readable. */
    private static String entry(String key, String value) {
        return escaped(key, "\\=: #!") + "=" + (value.startsWith(" ") ? "\\" : "") + escaped(value, "\\");
    }

    private static String escaped(String text, String special) {
        return text.chars()
                .mapToObj(each -> each < ' ' || each > '~'
                        ? "\\u%04x".formatted(each)
                        : (special.indexOf(each) >= 0 ? "\\" : "") + (char) each)
                .collect(Collectors.joining());
    }
}
