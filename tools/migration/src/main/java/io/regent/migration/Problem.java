package io.regent.migration;

import io.regent.admin.check.Findings;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.Collection;
import java.util.Locale;

/** What a step of the migration can find, each with its remedy. An error makes the step refuse. */
public enum Problem {
    KRAFT_MIGRATION(
            Level.ERROR,
            "Kafka's own migration to KRaft has begun",
            "Complete that migration, or roll it back and delete /migration."),
    NODE_REGISTERED(
            Level.ERROR,
            "These nodes are still registered in ZooKeeper",
            "Stop them with SIGTERM, and wait until they have exited."),
    CLUSTER_CHANGING(
            Level.ERROR,
            "The cluster changed while it was read from ZooKeeper",
            "Stop all nodes and all tools that write to ZooKeeper, and try again."),
    ZNODE_UNREADABLE(Level.ERROR, "These znodes cannot be parsed", "Repair or delete them."),
    REASSIGNMENT_RUNNING(
            Level.ERROR,
            "Partitions of these topics are being reassigned",
            "With the cluster running, let the reassignment finish, or cancel it."),
    PLAN_OPEN(
            Level.ERROR,
            "A plan has not ended",
            "With the cluster running, let it finish, or end it with \"regent replicas cancel\"."),
    DELETION_PENDING(
            Level.ERROR,
            "These topics are being deleted",
            "Run the cluster with all brokers of these topics until they are gone."),
    FEATURE_UNSETTLED(
            Level.ERROR,
            "These features are being disabled, or are unknown to this version of Regent",
            "With the cluster running, complete \"regent feature disable\", or use the version of Regent that enabled "
                    + "them."),
    TOPIC_WITHOUT_ID(
            Level.ERROR,
            "These topics have no id",
            "Run all brokers with inter.broker.protocol.version 2.8 or newer, so that the controller assigns ids."),
    PARTITION_WITHOUT_STATE(
            Level.ERROR,
            "These partitions have no in-sync replica in ZooKeeper",
            "Run the cluster until they have a leader, or delete their topics."),
    REPLICA_DOUBTFUL(
            Level.ERROR,
            "These partitions have an in-sync replica that may have lost records in a crash",
            "Run the cluster until \"regent health\" reports no problem, and stop it with SIGTERM."),
    SETTING_INVALID(
            Level.ERROR,
            "Kafka 4 would reject or misread these settings",
            "Change or delete dynamic settings while the cluster runs, and give the others a new value with --set."
                    + " A plug-in needs its version for Kafka 4 among Kafka's jars."),
    KAFKA_UNSUPPORTED(
            Level.ERROR,
            "The cluster cannot move safely to this Kafka",
            "Install Apache Kafka " + Kafka4Release.OLDEST
                    + " or a newer 4.x. Older releases can lose records in this move."),
    KAFKA_MIXED(
            Level.ERROR,
            "These jars have classes of another release of Kafka",
            "Set CLASSPATH as for Kafka 4, and unpack Kafka 4 into an empty directory."),
    PASSWORD_UNDECRYPTABLE(
            Level.ERROR,
            "No password.encoder.secret that was given decrypts these settings",
            "Add the properties of each such broker with --secrets-of, or delete the settings."),
    OTHER_CLUSTER(
            Level.ERROR, "The cluster ids differ", "Use the export, the properties and the addresses of one cluster."),
    EXPORT_OUTDATED(
            Level.ERROR,
            "ZooKeeper has changed since this export was made",
            "Run \"regent migrate undo\" wherever it was applied, and export again with all nodes stopped."),
    OTHER_EXPORT(
            Level.ERROR,
            "These directories were prepared with another export or other options",
            "Run \"regent migrate undo\" with the options of that time."),
    WRONG_HOST(
            Level.ERROR,
            "The arguments do not fit this host",
            "Run the command on the node's own host, with its properties and with all its disks mounted; a dedicated "
                    + "controller needs --controller."),
    DIRECTORY_IN_USE(
            Level.ERROR,
            "A process has locked these directories",
            "Stop it with SIGTERM, and wait until it has exited."),
    DIRECTORY_UNUSABLE(
            Level.ERROR,
            "These directories cannot be prepared",
            "Run the command as the broker's user, and move away what is named."),
    OUTPUT_EXISTS(Level.ERROR, "The output would replace another file", "Give another --output, or delete the file."),
    KAFKA_STARTED(
            Level.ERROR,
            "Kafka 4 has already used these directories",
            "If no broker has opened its logs, run \"regent migrate undo\" for all nodes before the next apply. "
                    + "Otherwise continue with Kafka 4; the way back is a backup."),
    UNCLEAN_SHUTDOWN(
            Level.ERROR,
            "The broker did not close these directories cleanly, so they may lack records",
            "Run \"regent migrate undo\" on the other hosts, start the cluster, wait until all replicas are in sync, "
                    + "stop it with SIGTERM, and export again."),
    LOG_STRAY(
            Level.ERROR,
            "Kafka 4 would treat these logs as stray, and not serve their records",
            "Move a log away only if it is left from a deleted or moved replica. If it has the current records, as "
                    + "when all replicas have the same wrong id, delete its partition.metadata and restart the old broker with "
                    + "inter.broker.protocol.version 2.8 or newer."),
    LOG_WITHOUT_ID(
            Level.ERROR,
            "These logs have no topic id yet, so Kafka 4 would replace them by empty ones",
            "Keep the logs. With all brokers running, run \"regent controller move\" or delete the znode /controller: the next controller makes them "
                    + "store the ids. Kafka 2.8 does not do that when it creates a log."),
    LOG_EXPIRED(
            Level.ERROR,
            "The broker has kept records of these topics that Kafka 4 would delete at once with these properties",
            "Give the --override options with which the broker was started. If the records may be deleted, confirm "
                    + "the retention time with --set log.retention.ms."),
    LOG_MISSING(
            Level.ERROR,
            "This broker is an in-sync replica of these partitions but has no log of them, so Kafka 4 could truncate "
                    + "the other replicas",
            "Check that log.dirs names all disks; otherwise run the cluster until the broker has copied them."),
    LOG_MOVING(
            Level.ERROR,
            "These logs are being moved between directories",
            "Run the cluster until the moves have finished."),
    LOG_AHEAD(
            Level.ERROR,
            "These logs have a later leader epoch than the export",
            "Export again, from the ZooKeeper that these brokers used last."),
    LOG_UNREADABLE(
            Level.ERROR,
            "Kafka 4 could not load these directories",
            "Move away what is no log. Replace a damaged replica while the cluster runs, and check the rights of its "
                    + "files."),
    NOT_KRAFT(
            Level.ERROR,
            "This broker does not run in KRaft mode",
            "Start Kafka 4 with the new properties, and give its address."),
    BROKER_MISSING(
            Level.ERROR,
            "These brokers have replicas but are not running",
            "Start them, and read their logs if they exit. If one is gone for good, reassign its replicas."),
    PARTITION_OFFLINE(
            Level.ERROR,
            "These partitions have no leader",
            "Start their in-sync replicas, and wait. If all of those have lost their disks or crashed in their first "
                    + "start, hold an unclean election while no broker with an empty disk runs."),
    NOT_IN_FORCE(
            Level.ERROR,
            "Brokers have not applied these dynamic settings",
            "Stop these brokers at once if a retention is among them. Their logs name the value that they rejected; "
                    + "put it into their properties, and restart them."),
    DIFFERENT(
            Level.ERROR,
            "The cluster differs from the export",
            "Verify as a super user. Unless somebody has made these changes since, check that all nodes were prepared"
                    + " from this export."),
    NOT_CHECKED(Level.UNKNOWN, "This could not be checked", "Remove the cause, and run the command again."),
    UNDER_REPLICATED(
            Level.WARNING,
            "These partitions have replicas that are offline or not in sync",
            "Wait until all replicas are in sync before you go on."),
    OLD_EXPORT(
            Level.WARNING,
            "With this export of an earlier release, the last in-sync replica to start leads, even with an empty disk",
            "Run \"regent migrate undo\" wherever it was applied, and export again."),
    UNCLEAN_ELECTION(
            Level.WARNING,
            "With unclean leader election, the first broker that starts leads even if it lacks records. It is enabled"
                    + " in",
            "Disable it until all brokers run again, or stop all producers before the brokers."),
    NOT_MIGRATED(
            Level.WARNING,
            "Kafka 4 has no equivalent of this, so it is left behind",
            "Check that nothing depends on it."),
    ACL_HOST_RANGE(
            Level.WARNING,
            "These ACLs match nobody under the built-in authorizer, but a range of hosts from Kafka 4.4 on",
            "Delete them while the cluster runs, unless they should take effect."),
    MEANING_CHANGED(
            Level.WARNING,
            "These settings have another effect in Kafka 4",
            "Change them before the move, unless that effect is acceptable."),
    QUOTA_CONVERTED(
            Level.WARNING,
            "An export with this file makes these keys the default quotas of client ids, on all brokers",
            "Regent and Kafka 3 ignore them. If no client should be throttled, empty them with --override KEY=."),
    PLUGIN(
            Level.WARNING,
            "These keys name classes that Kafka 4 must be able to load and to run without ZooKeeper",
            "Install versions for Kafka 4 on the brokers and on the controllers."),
    OAUTH_URL(
            Level.WARNING,
            "Kafka 4 opens the URLs of these keys only if they are allowed",
            "List them in the system property org.apache.kafka.sasl.oauthbearer.allowed.urls."),
    QUORUM_WITHOUT_TLS(
            Level.WARNING,
            "The inter-broker listener has no TLS, so the nodes will send their password in clear text on the "
                    + "listener",
            "Keep its port in a private network, or configure the listener yourself with --set."),
    OLD_RECORD_FORMAT(
            Level.WARNING,
            "These logs have records in a format from before Kafka 0.11, which Kafka 4 reads but no longer writes",
            "Check that all their clients are from Kafka 2.1 or newer."),
    CLIENT_OUTDATED(
            Level.WARNING,
            "These clients have used request versions that Kafka 4 will refuse",
            "Upgrade them before the migration. \"regent clients\" shows their topics and their last use."),
    CLIENTS_UNKNOWN(
            Level.WARNING,
            "The clients of these brokers could not be checked",
            "Make sure that all clients support the protocol of Kafka 2.1 or newer. \"regent clients\" can ask Regent's brokers with another login,"
                    + " and Kafka has the metric DeprecatedRequestsPerSec from 3.7 on."),
    TIERED_RETENTION(
            Level.WARNING,
            "These tiered topics take their retention time from the properties, and the disks cannot show whether it keeps their offloaded records",
            "Check that the broker has run with that time, or give it with --set log.retention.ms."),
    NEW_TOPIC(Level.WARNING, "These topics are not in the export", "Nothing is to be done if they were created since."),
    OUTPUT_KEPT(
            Level.WARNING,
            "The new properties were edited, so they were not deleted",
            "Do not start Kafka 4 with them before the next apply.");

    private final Level level;
    private final String message;
    private final String remedy;

    Problem(Level level, String message, String remedy) {
        this.level = level;
        this.message = message;
        this.remedy = remedy;
    }

    /**
     * The code is derived from the constant's name. Scripts depend on the codes, so the constants must not be renamed.
     */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isError() {
        return level == Level.ERROR;
    }

    Finding about(Collection<String> subjects) {
        return Findings.of(code(), level, message + ": " + Finding.some(subjects) + ".", remedy);
    }
}
