package io.regent.cli.common;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The tasks that people look for under another command than the one that does them. A suggestion leaves the command
 * that was typed only by this table, because a word such as "list" or "set" means something else in each command.
 * Stateless.
 */
public final class Redirects {
    /**
     * @param typed a regular expression for the words after {@code regent}, up to the first unknown one
     * @param meant the words to type instead
     */
    public record Redirect(String typed, String meant) {}

    public static final List<Redirect> ALL = List.of(
            new Redirect("kafka-topics", "topic"),
            new Redirect("kafka-console-producer|write|send|topic (produce|write|send)", "produce"),
            new Redirect("kafka-console-consumer|read|topic (consume|read|tail)", "consume"),
            new Redirect("(kafka-)?consumer-groups?|consumers|offsets", "group"),
            new Redirect("lag|group lag", "group describe"),
            new Redirect("kafka-configs", "config"),
            new Redirect("kafka-acls", "acl"),
            new Redirect("kafka-delete-records", "topic trim"),
            new Redirect("kafka-log-dirs|log-?dirs", "disks list"),
            new Redirect("kafka-dump-log", "dump"),
            new Redirect("dump --to", "dump PATH --until N+1"),
            new Redirect("kafka-leader-election|leaders?|election", "replicas elect"),
            new Redirect("kafka-reassign-partitions|reassign|(cluster |replicas )?(re)?balance", "replicas plan"),
            new Redirect("(broker |cluster |replicas |maintenance )?(drain|decommission)", "replicas plan --drain IDS"),
            new Redirect(
                    "(brokers? |replicas |maintenance )?(give-?up|forget|unregister)|(brokers?|replicas|maintenance) abandon",
                    "abandon IDS"),
            new Redirect(
                    "topic alter (-r|--replicas|--replication-factor)",
                    "replicas plan --topic NAME --replication-factor N"),
            new Redirect("zkcli|zookeeper-shell|zookeeper shell", "znodes shell"),
            new Redirect("zookeeper-security-migration", "znodes secure"),
            new Redirect("znodes (ls|list)", "znodes shell ls PATH"),
            new Redirect("znodes get", "znodes shell get PATH"),
            new Redirect("znodes stat", "znodes shell stat PATH"),
            new Redirect("zk", "zookeeper"),
            new Redirect("server|kafka-server-start", "broker"),
            new Redirect(
                    "nodes|brokers? (list|ls|status)|cluster status (-b|--bootstrap-server|--zookeeper)", "brokers"),
            new Redirect("cluster health", "health"),
            new Redirect("cluster drill", "drill"),
            new Redirect("stop", "cluster down"),
            new Redirect("bench|benchmark", "compare"),
            new Redirect("incidents (list|ls)", "incidents"),
            new Redirect("controller (status|show|describe|get)", "controller"),
            new Redirect("config describe (-t|--topic)", "topic describe NAME"),
            new Redirect("config set (-t|--topic)", "topic alter NAME --config KEY=VALUE"),
            new Redirect("config delete (-t|--topic)", "topic alter NAME --delete-config KEY"));

    private Redirects() {}

    /**
     * The whole command line that is meant.
     *
     * @param command the name of the command that did not know the word, such as "regent topic"
     */
    public static Optional<String> of(String command, String word) {
        String typed = (command + " " + word)
                .toLowerCase(Locale.ROOT)
                .replaceFirst("^regent ", "")
                .replaceFirst("\\.sh$", "");
        return ALL.stream()
                .filter(redirect -> typed.matches(redirect.typed()))
                .findFirst()
                .map(redirect -> "regent " + redirect.meant());
    }
}
