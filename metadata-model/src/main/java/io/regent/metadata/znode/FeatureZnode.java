package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.FinalizedFeatures.Levels;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /feature}: the finalized features of the cluster (KIP-584). */
public final class FeatureZnode {

    public static final String PATH = "/feature";

    /** Present only while a feature is being disabled. Kafka ignores the field. */
    private static final String DISABLING = "regent_disabling";

    private FeatureZnode() {}

    public static byte[] encode(FinalizedFeatures features) {
        return Json.object(json -> {
            json.writeObjectFieldStart("features");
            for (Map.Entry<String, Levels> feature : features.levels().entrySet()) {
                write(json, features.format(), feature);
            }
            json.writeEndObject();
            json.writeNumberField("version", features.format());
            json.writeNumberField("status", features.enabled() ? 1 : 0);
            if (!features.disabling().isEmpty()) {
                JsonFields.writeTexts(
                        json,
                        DISABLING,
                        features.disabling().stream().map(Feature::key).toList());
            }
        });
    }

    private static void write(JsonGenerator json, int version, Map.Entry<String, Levels> feature) throws IOException {
        json.writeObjectFieldStart(feature.getKey());
        json.writeNumberField("max_version_level", feature.getValue().max());
        if (version == FinalizedFeatures.FIRST_FORMAT) {
            json.writeNumberField("min_version_level", feature.getValue().min());
        }
        json.writeEndObject();
    }

    public static FinalizedFeatures decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data);
        FinalizedFeatures features = new FinalizedFeatures(
                (int) tree.number("version", FinalizedFeatures.FIRST_FORMAT, FinalizedFeatures.CURRENT_FORMAT),
                tree.number("status", 0, 1) == 1,
                levels(tree.optionalObject("features")));
        for (String key : tree.optionalTexts(DISABLING)) {
            features = Feature.byKey(key).map(features::withDisabling).orElse(features);
        }
        return features;
    }

    private static SortedMap<String, Levels> levels(Tree features) throws BadZnodeException {
        SortedMap<String, Levels> levels = new TreeMap<>();
        for (String name : features.names()) {
            Tree range = features.object(name);
            int min = range.optionalInteger("min_version_level", 0).orElse(1);
            int max = range.optionalInteger("max_version_level", 0).orElse(-1);
            if (max < min) {
                throw features.bad(name, "has an invalid range of levels from " + min + " to " + max);
            }
            levels.put(name, new Levels(min, max));
        }
        return levels;
    }
}
