package io.regent.metadata.znode;

/** {@code /log_dir_event_notification/log_dir_event_NNNNNNNNNN}, sequential: a log directory of a broker has failed. */
public final class LogDirEventZnode {

    /** The parent of all notifications. */
    public static final String PARENT = "/log_dir_event_notification";

    /** The path to create; ZooKeeper appends the sequence number. */
    public static final String SEQUENCE_PATH = PARENT + "/log_dir_event_";

    private static final int FORMAT_VERSION = 1;
    private static final int DIRECTORY_FAILED = 1;

    private LogDirEventZnode() {}

    public static byte[] encode(int brokerId) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("broker", brokerId);
            json.writeNumberField("event", DIRECTORY_FAILED);
        });
    }

    /** The broker that has lost a log directory. */
    public static int decode(String path, byte[] data) throws BadZnodeException {
        return Tree.read(path, data).integer("broker");
    }
}
