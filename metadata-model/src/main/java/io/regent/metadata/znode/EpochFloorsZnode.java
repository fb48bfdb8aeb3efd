package io.regent.metadata.znode;

import io.regent.metadata.EpochFloors;
import java.util.LinkedHashMap;
import java.util.Map;

/** {@code /regent/epoch-floors}: see {@link EpochFloors}. Only the controller writes it. */
public final class EpochFloorsZnode {
    public static final String PATH = "/regent/epoch-floors";

    private static final int FORMAT_VERSION = 1;

    private EpochFloorsZnode() {}

    public static byte[] encode(EpochFloors floors) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeObjectFieldStart("topics");
            for (Map.Entry<String, Integer> floor : floors.byTopic().entrySet()) {
                json.writeNumberField(floor.getKey(), floor.getValue());
            }
            json.writeEndObject();
        });
    }

    public static EpochFloors decode(byte[] data) throws BadZnodeException {
        Tree topics = Tree.read(PATH, data, FORMAT_VERSION).object("topics");
        Map<String, Integer> floors = new LinkedHashMap<>();
        for (String name : topics.names()) {
            floors.put(name, (int) topics.number(name, 0, EpochFloors.MAX_EPOCH));
        }
        return new EpochFloors(floors);
    }
}
