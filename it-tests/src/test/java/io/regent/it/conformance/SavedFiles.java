package io.regent.it.conformance;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A properties file as different people and editors write it. */
final class SavedFiles {
    private SavedFiles() {}

    /** The bytes of each form, by its name. */
    static Map<String, byte[]> of(String text) {
        Map<String, String> typed = new TreeMap<>();
        typed.put("CR LF", text.replace("\n", "\r\n"));
        typed.put("CR", text.replace("\n", "\r"));
        typed.put("no last line end", text.strip());
        typed.put("blanks at the ends of lines", text.replace("\n", " \t\n  "));
        typed.put("blanks around =", text.replace("=", " = "));
        typed.put("colons", text.replace("=", ": "));
        typed.put("continued lines", text.replace("=", "=\\\n    "));
        typed.put("quotes", text.replaceAll("=(.*)", "=\"$1\""));
        typed.put("comments after values", text.replace("\n", " # why\n"));
        typed.put("no-break spaces", text.replace("\n", "\u00a0\n"));
        typed.put("upper case", text.toUpperCase(Locale.ROOT));
        typed.put("all twice", text + text);
        typed.put("a section", "[server]\n" + text);
        typed.put("byte order mark", "\ufeff" + text);
        typed.put("byte order mark before a comment", "\ufeff# first\n" + text);
        typed.put("a path of Windows", text + "other=C:\\users\n");
        typed.put("empty", "");
        Map<String, byte[]> saved = new TreeMap<>();
        typed.forEach((name, form) -> saved.put(name, form.getBytes(StandardCharsets.UTF_8)));
        for (String encoding : List.of("UTF-8", "ISO-8859-1", "windows-1252", "UTF-16", "UTF-16LE")) {
            saved.put(encoding, ("# für 5 €\n" + text).getBytes(Charset.forName(encoding)));
        }
        return saved;
    }
}
