package io.regent.admin.backup;

import com.google.common.collect.Sets;
import io.regent.admin.backup.Difference.Kind;
import io.regent.admin.backup.RestorePlan.RestoredPartition;
import io.regent.admin.backup.RestorePlan.RestoredTopic;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.output.Output;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.DeleteTopicsZnode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides how one topic is restored. Pure, apart from reporting differences.
 *
 * <p>Every broker with a log becomes a replica, because a broker deletes a log that is assigned to others. Only the log
 * of the {@link LeaderChoice} is in the ISR, because the others truncate to their leader. Fewer logs than expected may
 * mean that the latest one is not listed, so the operator has to explain them.
 */
record TopicRestore(
        String name, ZnodeTree saved, RestorePlan.Choices choices, int epochGap, Consumer<Difference> differences) {
    /** Empty if the topic is left out or ambiguous. */
    Optional<RestoredTopic> decide(List<Replica> found) {
        SortedMap<String, SortedSet<Integer>> ids = new TreeMap<>();
        found.stream()
                .filter(replica -> replica.hasTopicId() || replica.log().endOffset() > 0)
                .forEach(replica -> ids.computeIfAbsent(replica.log().topicId(), id -> new TreeSet<>())
                        .add(replica.broker()));
        SortedSet<String> present = new TreeSet<>(Sets.filter(ids.keySet(), id -> !id.isEmpty()));
        Optional<String> chosen = Optional.ofNullable(choices.topicIds().get(name));
        if (chosen.isPresent() && !present.contains(chosen.get())) {
            throw new CommandFailure("no log of " + name + " has the id " + chosen.get());
        }
        if (chosen.isEmpty() && ids.size() > 1) {
            report(
                    Kind.TOPIC_AMBIGUOUS,
                    name,
                    ids.entrySet().stream()
                            .map(each -> describe(each.getKey()) + " on " + Output.brokers(each.getValue()))
                            .collect(Collectors.joining("; ")));
            return Optional.empty();
        }
        TopicId id = chosen.or(() -> present.stream().findFirst())
                .map(TopicId::parse)
                .orElse(saved.topicId(name));
        String idText = id.toString();
        Map<Boolean, List<Replica>> isCurrent = found.stream()
                .collect(Collectors.partitioningBy(replica ->
                        !replica.hasTopicId() || replica.log().topicId().equals(idText)));
        isCurrent
                .get(false)
                .forEach(former -> report(
                        Kind.LOG_IGNORED, name + "-" + former.log().partition(), "on broker " + former.broker()));
        return topic(id, isCurrent.get(true));
    }

    private String describe(String id) {
        return id.isEmpty() ? "no id" : id + (id.equals(saved.topicId(name).toString()) ? " (as in the backup)" : "");
    }

    private Optional<RestoredTopic> topic(TopicId id, List<Replica> replicas) {
        List<Assignment> before = SavedSettings.isSameTopic(saved, name, id) ? saved.assignments(name) : List.of();
        boolean wasBeingDeleted = !before.isEmpty() && saved.znodes().containsKey(DeleteTopicsZnode.path(name));
        List<Logs> partitions = partitions(before, replicas);
        List<Logs> incomplete = partitions.stream().filter(this::lacksLogs).toList();
        if (!incomplete.isEmpty()
                && !choices.acceptMissing().contains(name)
                && !(wasBeingDeleted && replicas.isEmpty())) {
            Logs first = incomplete.getFirst();
            report(
                    Kind.LOGS_MISSING,
                    name,
                    "partition " + first.number + " has " + first.replicas.size() + " of "
                            + Units.count(first.expected, "log")
                            + (incomplete.size() > 1
                                    ? ", and logs are missing in " + (incomplete.size() - 1) + " more"
                                    : ""));
        }
        // A broker never deletes the log of a topic that does not exist, so leaving one out is safer than an empty one.
        if (replicas.isEmpty() && (wasBeingDeleted || incomplete.size() == partitions.size())) {
            report(Kind.TOPIC_LEFT_OUT, name, wasBeingDeleted ? "it was being deleted" : "no listing has it");
            return Optional.empty();
        }
        if (before.isEmpty()) {
            report(
                    saved.assignments(name).isEmpty() ? Kind.TOPIC_CREATED : Kind.TOPIC_RECREATED,
                    name,
                    Units.count(partitions.size(), "partition"));
        } else if (partitions.size() > before.size()) {
            report(Kind.PARTITIONS_ADDED, name, "from " + before.size() + " to " + partitions.size());
        }
        if (wasBeingDeleted) {
            report(Kind.DELETION_CANCELLED, name, "it still has logs");
        }
        SavedSettings settings = SavedSettings.of(saved, name, id, replicas);
        settings.doubts().forEach(doubt -> report(Kind.SETTINGS_DIFFER, name, doubt));
        Replicas spare = partitions.stream()
                .map(Logs::brokers)
                .max(Comparator.comparingInt(Replicas::size))
                .orElseThrow();
        return Optional.of(new RestoredTopic(
                name,
                id,
                HoldOverrides.on(name, settings.overrides()),
                partitions.stream().map(logs -> partition(logs, spare)).toList()));
    }

    /**
     * The logs of one partition.
     *
     * @param before its replicas in the backup, if any
     * @param expected how many logs it should have
     */
    private record Logs(int number, List<Replica> replicas, Replicas before, int expected) {
        /** In the order of the backup. New ones are rotated, to spread the preferred leaders. */
        Replicas brokers() {
            List<Integer> ids =
                    new ArrayList<>(replicas.stream().map(Replica::broker).toList());
            Collections.rotate(ids, -number);
            return before.filter(ids::contains).union(Replicas.of(ids));
        }
    }

    private List<Logs> partitions(List<Assignment> before, List<Replica> replicas) {
        Map<Integer, List<Replica>> byNumber = replicas.stream()
                .collect(Collectors.groupingBy(replica -> replica.log().partition()));
        int last = byNumber.keySet().stream().reduce(before.size() - 1, Math::max);
        if (last >= WriteLimits.MAX_TOPIC_PARTITIONS) {
            throw new CommandFailure("no topic has so many partitions that " + name + "-" + last
                    + " could be a log; move that directory away, and list the logs again");
        }
        int mostLogs = byNumber.values().stream().mapToInt(List::size).max().orElse(1);
        return IntStream.range(0, before.isEmpty() ? partitionCount(replicas, last + 1, mostLogs) : last + 1)
                .mapToObj(number -> {
                    Assignment old = number < before.size() ? before.get(number) : Assignment.NONE;
                    int expected = old.exists()
                            ? Math.min(old.origin().size(), old.target().size())
                            : mostLogs;
                    return new Logs(
                            number, byNumber.getOrDefault(number, List.of()), old.replicas(), Math.max(1, expected));
                })
                .toList();
    }

    /**
     * The disks cannot show that a topic's last partitions are missing. With too few partitions of an internal topic,
     * coordinators would look for groups and transactions in the wrong ones, so the brokers' properties are consulted.
     */
    private int partitionCount(List<Replica> replicas, int found, int copies) {
        int configured = replicas.stream()
                .flatMap(replica -> replica.listing().internalSetting(name, "num.partitions").stream())
                .min(Comparator.naturalOrder())
                .orElse(found);
        if (found >= configured) {
            return found;
        }
        if (choices.withoutBrokers().size() >= copies) {
            return configured;
        }
        if (!choices.acceptMissing().contains(name)) {
            report(
                    Kind.LOGS_MISSING,
                    name,
                    "it has " + found + " of the " + configured + " partitions in the brokers' properties");
        }
        return found;
    }

    private boolean lacksLogs(Logs logs) {
        return logs.replicas.size() + lost(logs).size() < logs.expected;
    }

    /** The brokers that may have lost a log of this partition. */
    private Replicas lost(Logs logs) {
        Replicas candidates =
                logs.before.isEmpty() ? Replicas.of(new TreeSet<>(choices.withoutBrokers())) : logs.before;
        return candidates.filter(choices.withoutBrokers()::contains).without(logs.brokers());
    }

    /** @param spare the replicas for a partition of which nothing is known */
    private RestoredPartition partition(Logs logs, Replicas spare) {
        PartitionId partition = new PartitionId(name, logs.number);
        Replicas holders = logs.brokers();
        Replicas lost = Replicas.of(lost(logs).stream()
                .limit(Math.max(0, logs.expected - holders.size()))
                .toArray());
        Replicas all = Stream.of(holders.union(lost), logs.before, spare)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElseThrow();
        Replicas replicas = logs.before.filter(all::contains).union(all);
        if (!logs.before.isEmpty() && !replicas.equals(logs.before)) {
            report(Kind.REPLICAS_CHANGED, partition.toString(), "from " + logs.before + " to " + replicas);
        }
        if (holders.isEmpty()) {
            report(
                    Kind.PARTITION_WITHOUT_LOG,
                    partition.toString(),
                    "it is assigned to " + Output.brokers(replicas.toList()));
        }
        List<Replica> ordered = logs.replicas.stream()
                .sorted(Comparator.comparingInt(each -> replicas.toList().indexOf(each.broker())))
                .toList();
        Replicas isr = ordered.isEmpty()
                ? replicas
                : new LeaderChoice(partition.toString(), ordered, choices, differences)
                        .decide()
                        .map(leader -> Replicas.of(leader))
                        .orElse(replicas);
        int epoch = logs.replicas.stream()
                .mapToInt(replica -> replica.log().leaderEpoch())
                .reduce(saved.state(partition).leaderEpoch(), Math::max);
        return new RestoredPartition(replicas, isr, Math.addExact(epoch, epochGap));
    }

    private void report(Kind kind, String subject, String detail) {
        differences.accept(new Difference(kind, subject, detail));
    }
}
