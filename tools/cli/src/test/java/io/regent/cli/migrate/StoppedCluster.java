package io.regent.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ConfigZnode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The znodes of a stopped cluster with the topic "orders", and the two log directories of its broker 1. */
public final class StoppedCluster {
    static final String ID = "MkU3OEVBNTcwNTJENDM2Qg";
    static final String TOPIC_ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private final CuratorFramework zooKeeper;
    private final String chroot = "/" + UUID.randomUUID();
    private final Path directory;

    public StoppedCluster(CuratorFramework zooKeeper, String connect, Path directory) throws Exception {
        this.zooKeeper = zooKeeper;
        this.directory = directory;
        znode("/cluster/id", ClusterIdZnode.encode(ID));
        znode("/brokers/ids", "");
        znode("/controller_epoch", "3");
        znode(
                "/brokers/topics/orders",
                "{'version':3,'topic_id':'" + TOPIC_ID + "','partitions':{'0':[2,1],'1':[1,2]}}");
        znode(
                "/brokers/topics/orders/partitions/0/state",
                "{'version':1,'controller_epoch':3,'leader':1,'leader_epoch':5,'isr':[1]}");
        znode(
                "/brokers/topics/orders/partitions/1/state",
                "{'version':1,'controller_epoch':3,'leader':-1,'leader_epoch':7,'isr':[2]}");
        for (String logDir : List.of("a", "b")) {
            file(logDir + "/meta.properties", "#old\nversion=0\nbroker.id=1\ncluster.id=" + ID + "\n");
            file(logDir + "/.kafka_cleanshutdown", "");
        }
        file("b/orders-0/partition.metadata", "version: 0\ntopic_id: " + TOPIC_ID);
        file("b/orders-0/leader-epoch-checkpoint", "0\n1\n5 0\n");
        Files.write(
                path("b/orders-0/00000000000000000000.log"),
                Utils.toArray(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
                        .buffer()));
        file(
                "old",
                "zookeeper.connect=%s%s\nlog.dirs=%s,%s\npassword.encoder.secret=first\n"
                        .formatted(connect, chroot, path("a"), path("b")));
    }

    /** Single quotes stand for double ones. */
    void znode(String path, String text) throws Exception {
        znode(path, Utils.utf8(text.replace('\'', '"')));
    }

    void znode(String path, byte[] data) throws Exception {
        zooKeeper.create().orSetData().creatingParentsIfNeeded().forPath(chroot + path, data);
    }

    void deleteZnode(String path) throws Exception {
        zooKeeper.delete().forPath(chroot + path);
    }

    void config(String entity, Map<String, String> config) throws Exception {
        znode("/config/" + entity, ConfigZnode.encode(config));
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    void file(String name, String text) throws IOException {
        Files.createDirectories(path(name).getParent());
        Files.writeString(path(name), text);
    }

    /** The permissions and content of everything in the directory. */
    Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.toList()) {
                files.put(
                        each,
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(each))
                                + (Files.isDirectory(each) ? "" : Files.readString(each, StandardCharsets.ISO_8859_1)));
            }
        }
        return files;
    }

    /** Runs {@code regent migrate}; a tilde stands for the directory. */
    public Result run(String words) {
        return CommandCluster.runAsTyped(command(words));
    }

    String command(String words) {
        return "migrate " + words.strip().replace("~", directory.toString());
    }

    /** The command must fail with this message instead of a report, and change no file. */
    void fails(String words, String message) throws IOException {
        Map<Path, String> before = files();
        assertThat(run(words).exitsWith(1).err()).contains(message);
        assertThat(files()).isEqualTo(before);
    }

    /** The command must fail for exactly these reasons, and change no file. */
    void refuses(String words, String... codes) throws IOException {
        Map<Path, String> before = files();
        assertThat(run(words.strip() + " --json").exitsWith(1).json().get("findings"))
                .filteredOn(finding -> finding.get("level").asText().equals("ERROR"))
                .extracting(finding -> finding.get("code").asText())
                .containsExactly(codes);
        assertThat(files()).isEqualTo(before);
    }
}
