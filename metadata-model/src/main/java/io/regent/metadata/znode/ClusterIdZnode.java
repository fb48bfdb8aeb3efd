package io.regent.metadata.znode;

/** {@code /cluster/id}: the cluster's id, created at its first start. */
public final class ClusterIdZnode {

    public static final String PATH = "/cluster/id";

    private ClusterIdZnode() {}

    public static byte[] encode(String clusterId) {
        return Json.object(json -> {
            json.writeStringField("version", "1");
            json.writeStringField("id", clusterId);
        });
    }

    public static String decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data);
        String id = tree.text("id");
        if (id.isEmpty()) {
            throw tree.bad("id", "is missing");
        }
        return id;
    }
}
