import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Waits until the text "DATA [CHILD, ...]" of a znode contains a pattern: AwaitZnode ZOOKEEPER PATH PATTERN. */
public final class AwaitZnode {
    private static final int TIMEOUT_S = 120;

    public static void main(String[] arguments) throws Exception {
        String path = arguments[1];
        Pattern expected = Pattern.compile(arguments[2]);
        Instant deadline = Instant.now().plusSeconds(TIMEOUT_S);
        try (ZooKeeper client = new ZooKeeper(arguments[0], 30_000, event -> {})) {
            for (String text = read(client, path); !expected.matcher(text).find(); text = read(client, path)) {
                if (Instant.now().isAfter(deadline)) {
                    throw new IllegalStateException(path + " holds " + text + ", which does not match " + expected);
                }
                Thread.sleep(100);
            }
        }
    }

    /** A missing znode reads like an empty one. */
    private static String read(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        try {
            byte[] data = client.getData(path, false, null);
            String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
            return text + " " + client.getChildren(path, false);
        } catch (KeeperException.NoNodeException e) {
            return " []";
        }
    }
}
