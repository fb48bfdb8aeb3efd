package io.regent.lab.drill.application;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The settings of an application's clients. */
public enum ClientProfile {
    DEFAULT("Java clients with default settings"),
    TUNED("Java clients with the production guide's settings");

    private final String label;

    ClientProfile(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Its name in JSON, and in the names of topics and groups. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The settings of this profile, together with those that one client needs for its job. */
    Map<String, Object> settingsWith(Map<String, ?> own) {
        Map<String, Object> all = new HashMap<>(own);
        if (this == TUNED) {
            all.put("request.timeout.ms", 3_000);
            all.put("socket.connection.setup.timeout.ms", 2_000);
            all.put("socket.connection.setup.timeout.max.ms", 3_000);
        }
        return all;
    }
}
