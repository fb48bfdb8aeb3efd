package io.regent.metadata.znode;

import io.regent.metadata.RetirementReport;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /regent/retirement/ID}: a broker's report while a feature is being disabled. Ephemeral. */
public final class RetirementZnode {
    public static final String PARENT = "/regent/retirement";

    private static final int FORMAT_VERSION = 1;

    private RetirementZnode() {}

    public static String path(int brokerId) {
        return PARENT + "/" + brokerId;
    }

    public static byte[] encode(RetirementReport report) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("features_version", report.featuresVersion());
            JsonFields.writeObjects(json, "retired", report.retired().entrySet(), partition -> {
                json.writeNumberField("partition", partition.getKey());
                json.writeNumberField("leader_epoch", partition.getValue());
            });
            JsonFields.writeTexts(json, "groups_with_members", report.groupsWithMembers());
        });
    }

    public static RetirementReport decode(String path, byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(path, data, FORMAT_VERSION);
        SortedMap<Integer, Integer> retired = new TreeMap<>();
        for (Tree partition : tree.objects("retired")) {
            retired.put(partition.integer("partition"), partition.integer("leader_epoch"));
        }
        return new RetirementReport(tree.integer("features_version"), retired, tree.texts("groups_with_members"));
    }
}
