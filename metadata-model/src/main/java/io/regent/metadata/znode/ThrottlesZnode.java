package io.regent.metadata.znode;

import io.regent.metadata.Throttle;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /regent/throttles}: which parts of the throttles in {@code /config} are the controller's. It is written
 * together with each of them, and exists only while there are any.
 */
public final class ThrottlesZnode {
    public static final String PATH = "/regent/throttles";

    private static final int FORMAT_VERSION = 1;

    private ThrottlesZnode() {}

    /** @param owned by the path of a configuration, then by key */
    public static byte[] encode(SortedMap<String, SortedMap<String, Throttle>> owned) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "configs", owned.entrySet(), config -> {
                json.writeStringField("path", config.getKey());
                JsonFields.writeObjects(json, "keys", config.getValue().entrySet(), key -> {
                    json.writeStringField("key", key.getKey());
                    json.writeStringField("value", key.getValue().value());
                    JsonFields.write(json, "replaced", key.getValue().replaced());
                });
            });
        });
    }

    public static SortedMap<String, SortedMap<String, Throttle>> decode(byte[] data) throws BadZnodeException {
        SortedMap<String, SortedMap<String, Throttle>> owned = new TreeMap<>();
        for (Tree config : Tree.read(PATH, data, FORMAT_VERSION).objects("configs")) {
            if (!config.text("path").matches("/config/(topics|brokers)/(?!\\.\\.?$)[\\w.-]+")) {
                throw config.bad("path", "is not that of a topic's or broker's configuration");
            }
            SortedMap<String, Throttle> keys = new TreeMap<>();
            for (Tree key : config.objects("keys")) {
                keys.put(key.text("key"), new Throttle(key.text("value"), key.optionalText("replaced")));
            }
            owned.put(config.text("path"), keys);
        }
        return owned;
    }
}
