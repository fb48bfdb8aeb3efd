package io.regent.admin.check;

import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the version of each server in {@code zookeeper.connect}. */
final class ZooKeeperVersions {
    private static final String KEY = "zookeeper.connect";
    private static final Pattern VERSION = Pattern.compile("Zookeeper version: ((\\d{1,4})\\.(\\d{1,4})\\.\\d{1,4})");

    private ZooKeeperVersions() {}

    static Finding of(ServerReport server) {
        return server.failure()
                .map(failure -> finding(
                        Level.UNKNOWN,
                        server.name(),
                        "did not respond, so its version is unknown: " + failure,
                        "Start that server, or remove it from " + KEY + "."))
                .orElseGet(() -> of(server.name(), server.status()));
    }

    /** @param status the server's response to {@code srvr} */
    static Finding of(String server, String status) {
        Matcher version = VERSION.matcher(status);
        if (!version.find()) {
            return finding(
                    Level.UNKNOWN,
                    server,
                    "does not report its version",
                    "Add srvr to its 4lw.commands.whitelist, and check that it is part of the quorum.");
        }
        String has = "has version " + version.group(1);
        int[] release = {Integer.parseInt(version.group(2)), Integer.parseInt(version.group(3))};
        int order = Arrays.compare(release, new int[] {3, 5});
        if (order < 0) {
            return finding(Level.ERROR, server, has + ", but Regent needs 3.5 or newer", "Upgrade ZooKeeper.");
        }
        return order == 0
                ? finding(
                        Level.WARNING,
                        server,
                        has + ", which has no recursive watches, so each new controller must read all topics first",
                        "Upgrade ZooKeeper to 3.6 or newer for a faster failover.")
                : finding(Level.INFO, server, has, "");
    }

    private static Finding finding(Level level, String server, String what, String remedy) {
        return Findings.ofKey(
                "zookeeper-version", level, KEY, Findings.sentence("ZooKeeper at " + server + " " + what), remedy);
    }
}
