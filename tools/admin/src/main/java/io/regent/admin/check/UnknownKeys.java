package io.regent.admin.check;

import io.regent.metadata.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Joins the warnings about unknown keys in a report's text, where dozens of them would hide other warnings. Pure. */
final class UnknownKeys {
    private static final Pattern WARNING = Pattern.compile("Unknown configuration key (.+) has (no effect.*)\\.");

    private UnknownKeys() {}

    /** Returns the findings with one warning for all unknown keys of the same effect, after the other warnings. */
    static List<Finding> grouped(List<Finding> findings) {
        List<Finding> shown = new ArrayList<>();
        Map<String, Map<String, Finding>> byEffect = new LinkedHashMap<>();
        for (Finding finding : findings) {
            Matcher warning = WARNING.matcher(finding.message());
            if (warning.matches()) {
                byEffect.computeIfAbsent(warning.group(2), effect -> new LinkedHashMap<>())
                        .put(warning.group(1), finding);
            } else {
                shown.add(finding);
            }
        }
        byEffect.forEach((effect, byKey) -> shown.add(joined(effect, byKey)));
        shown.sort(Comparator.comparing(Finding::level));
        return shown;
    }

    private static Finding joined(String effect, Map<String, Finding> byKey) {
        Finding first = byKey.values().iterator().next();
        return byKey.size() == 1
                ? first
                : Findings.of(
                        first.code(),
                        first.level(),
                        "Each of these " + byKey.size() + " keys is unknown and has " + effect + ": "
                                + String.join(", ", byKey.keySet()) + ".",
                        "Correct or remove the settings.");
    }
}
