package io.regent.cli.client;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.regent.cli.common.TextTable;
import io.regent.cli.common.Units;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** One consumer group with its lag, as text and as JSON. Pure. */
record GroupReport(ConsumerGroupDescription group, List<Progress> partitions) {
    private static final String NO_COMMIT = "no commit";

    /**
     * @param committed empty if the group has not committed an offset
     * @param start the log start offset; empty if no leader has responded
     * @param end the high watermark; empty if no leader has responded
     */
    record Progress(
            TopicPartition partition,
            Optional<Long> committed,
            Optional<Long> start,
            Optional<Long> end,
            Optional<MemberDescription> member) {
        Optional<Long> lag() {
            return committed.flatMap(from -> end.map(to -> Math.max(0, to - from)));
        }

        Optional<Long> stored() {
            return start.flatMap(from -> end.map(to -> Math.max(0, to - from)));
        }
    }

    static Set<String> topicsOf(ConsumerGroupDescription group, Map<TopicPartition, OffsetAndMetadata> commits) {
        return Sets.union(commits.keySet(), owners(group).keySet()).stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    /** @param ofItsTopics all partitions of the group's topics, so that those without a commit show too */
    static GroupReport of(
            ConsumerGroupDescription group,
            Map<TopicPartition, OffsetAndMetadata> commits,
            List<TopicPartition> ofItsTopics,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends) {
        Map<TopicPartition, MemberDescription> owners = owners(group);
        return new GroupReport(
                group,
                Stream.of(commits.keySet(), owners.keySet(), ofItsTopics)
                        .flatMap(Collection::stream)
                        .distinct()
                        .sorted(Selection.BY_NAME)
                        .map(partition -> new Progress(
                                partition,
                                Optional.ofNullable(commits.get(partition)).map(OffsetAndMetadata::offset),
                                Optional.ofNullable(starts.get(partition)),
                                Optional.ofNullable(ends.get(partition)),
                                Optional.ofNullable(owners.get(partition))))
                        .toList());
    }

    private static Map<TopicPartition, MemberDescription> owners(ConsumerGroupDescription group) {
        Map<TopicPartition, MemberDescription> owners = new HashMap<>();
        group.members()
                .forEach(member ->
                        member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member)));
        return owners;
    }

    /** The sum over the partitions with a commit. Empty if there is none, or if the end of one is unknown. */
    Optional<Long> lag() {
        List<Optional<Long>> lags = committed().map(Progress::lag).toList();
        return lags.contains(Optional.<Long>empty())
                ? Optional.empty()
                : lags.stream().map(Optional::orElseThrow).reduce(Long::sum);
    }

    /**
     * The records in the partitions without a commit; empty if that is unknown. They are not added to the lag, since the consumers' own
     * {@code auto.offset.reset} decides whether they will be read.
     */
    Optional<Long> uncommitted() {
        return partitions.stream()
                .filter(progress -> progress.committed().isEmpty())
                .map(Progress::stored)
                .reduce(Optional.of(0L), (sum, more) -> sum.flatMap(known -> more.map(added -> known + added)));
    }

    String lagText() {
        boolean isComplete = uncommitted().equals(Optional.of(0L));
        String rest = Cells.number(uncommitted(), Cells.UNKNOWN) + " without a commit";
        if (committed().findAny().isEmpty()) {
            return isComplete ? NO_COMMIT : rest;
        }
        return Cells.number(lag(), Cells.UNKNOWN) + (isComplete ? "" : " + " + rest);
    }

    Map<TopicPartition, Long> commits() {
        return committed()
                .collect(ImmutableMap.toImmutableMap(
                        Progress::partition, progress -> progress.committed().orElseThrow()));
    }

    /** Why the coordinator would refuse to change the group's offsets; empty if the group has no members. */
    Optional<String> whyInUse() {
        return members()
                .findFirst()
                .map(first -> "group " + group.groupId() + " has "
                        + Units.count(group.members().size(), "member") + ", such as client " + first.clientId()
                        + " on " + host(first) + "; stop its consumers first");
    }

    private Stream<Progress> committed() {
        return partitions.stream().filter(progress -> progress.committed().isPresent());
    }

    List<String> topics() {
        return partitions.stream()
                .map(progress -> progress.partition().topic())
                .distinct()
                .toList();
    }

    List<String> lines() {
        String title = "Group " + group.groupId() + ": " + group.state() + ", "
                + Units.count(group.members().size(), "member") + ", coordinator "
                + group.coordinator().id() + ", " + (committed().findAny().isPresent() ? "lag " : "") + lagText();
        TextTable table = new TextTable("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        partitions.forEach(progress -> table.row(
                progress.partition().topic(),
                Integer.toString(progress.partition().partition()),
                Cells.number(progress.committed(), NO_COMMIT),
                Cells.number(progress.end(), Cells.UNKNOWN),
                Cells.number(progress.lag(), progress.committed().isPresent() ? Cells.UNKNOWN : Cells.NONE),
                progress.member().map(MemberDescription::consumerId).orElse(Cells.NONE)));
        TextTable members = new TextTable("MEMBER", "CLIENT", "HOST", "PARTITIONS");
        members()
                .forEach(member -> members.row(
                        member.consumerId(),
                        member.clientId(),
                        host(member),
                        Integer.toString(member.assignment().topicPartitions().size())));
        return Cells.paragraphs(Stream.concat(
                Stream.of(List.of(title)),
                Stream.of(table, members).filter(each -> each.rows().size() > 1).map(TextTable::lines)));
    }

    /** The fields that a list shows. */
    Map<String, Object> summary() {
        return ImmutableMap.of(
                "name",
                group.groupId(),
                "state",
                group.state().toString(),
                "members",
                group.members().size(),
                "topics",
                topics(),
                "lag",
                lag(),
                "uncommitted",
                uncommitted());
    }

    Map<String, Object> document() {
        return ImmutableMap.of(
                "name",
                group.groupId(),
                "state",
                group.state().toString(),
                "coordinator",
                group.coordinator().id(),
                "lag",
                lag(),
                "uncommitted",
                uncommitted(),
                "members",
                members()
                        .map(member -> ImmutableMap.of(
                                "id",
                                member.consumerId(),
                                "clientId",
                                member.clientId(),
                                "instanceId",
                                member.groupInstanceId(),
                                "host",
                                host(member)))
                        .toList(),
                "partitions",
                partitions.stream()
                        .map(progress -> ImmutableMap.of(
                                "topic", progress.partition().topic(),
                                "partition", progress.partition().partition(),
                                "committedOffset", progress.committed(),
                                "endOffset", progress.end(),
                                "lag", progress.lag(),
                                "member", progress.member().map(MemberDescription::consumerId)))
                        .toList());
    }

    private Stream<MemberDescription> members() {
        return group.members().stream().sorted(Comparator.comparing(MemberDescription::consumerId));
    }

    private static String host(MemberDescription member) {
        return member.host().replaceFirst("^/", "");
    }
}
