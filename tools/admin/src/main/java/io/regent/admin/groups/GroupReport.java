package io.regent.admin.groups;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.regent.admin.common.Units;
import io.regent.admin.output.Cells;
import io.regent.admin.output.TextTable;
import io.regent.admin.topics.Selection;
import io.regent.broker.group.outline.GroupOutline;
import io.regent.broker.group.outline.GroupOutline.Assignment;
import io.regent.broker.group.outline.GroupOutline.Member;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** One consumer group with its lag, as text and as JSON. Pure. */
public record GroupReport(GroupOutline group, int coordinator, List<Progress> partitions) {
    private static final String NO_COMMIT = "no commit";

    /**
     * @param committed empty if the group has not committed an offset
     * @param start the log start offset; empty if no leader has responded
     * @param end the high watermark; empty if no leader has responded
     */
    public record Progress(
            TopicPartition partition,
            Optional<Long> committed,
            Optional<Long> start,
            Optional<Long> end,
            Optional<Member> member) {
        Optional<Long> lag() {
            return committed.flatMap(from -> end.map(to -> Math.max(0, to - from)));
        }

        Optional<Long> stored() {
            return start.flatMap(from -> end.map(to -> Math.max(0, to - from)));
        }
    }

    static Set<String> topicsOf(GroupOutline group, Map<TopicPartition, OffsetAndMetadata> commits) {
        return Sets.union(commits.keySet(), owners(group).keySet()).stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    /** @param ofItsTopics all partitions of the group's topics, so that those without a commit show too */
    static GroupReport of(
            GroupOutline group,
            int coordinator,
            Map<TopicPartition, OffsetAndMetadata> commits,
            List<TopicPartition> ofItsTopics,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Member> owners = owners(group);
        return new GroupReport(
                group,
                coordinator,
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

    private static Map<TopicPartition, Member> owners(GroupOutline group) {
        Map<TopicPartition, Member> owners = new HashMap<>();
        group.members().forEach(member -> member.partitions().forEach(partition -> owners.put(partition, member)));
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
     * The records in the partitions without a commit; empty if that is unknown. They are not added to the lag, since
     * the consumers' own {@code auto.offset.reset} decides whether they will be read.
     */
    Optional<Long> uncommitted() {
        return partitions.stream()
                .filter(progress -> progress.committed().isEmpty())
                .map(Progress::stored)
                .reduce(Optional.of(0L), (sum, more) -> sum.flatMap(known -> more.map(added -> known + added)));
    }

    public String lagText() {
        boolean isComplete = uncommitted().equals(Optional.of(0L));
        String rest = Cells.number(uncommitted(), Cells.UNKNOWN) + " without a commit";
        if (committed().findAny().isEmpty()) {
            return isComplete ? NO_COMMIT : rest;
        }
        return Cells.number(lag(), Cells.UNKNOWN) + (isComplete ? "" : " + " + rest);
    }

    public Map<TopicPartition, Long> commits() {
        return committed()
                .collect(ImmutableMap.toImmutableMap(
                        Progress::partition, progress -> progress.committed().orElseThrow()));
    }

    /** Why the coordinator would refuse to change the group's offsets; empty if the group has no members. */
    public Optional<String> whyInUse() {
        return group.members().stream()
                .findFirst()
                .map(first -> "group " + group.id() + " has "
                        + Units.count(group.members().size(), "member") + ", such as client " + first.clientId()
                        + " on " + first.host() + "; stop its consumers first");
    }

    private Stream<Progress> committed() {
        return partitions.stream().filter(progress -> progress.committed().isPresent());
    }

    public List<String> topics() {
        return partitions.stream()
                .map(progress -> progress.partition().topic())
                .distinct()
                .toList();
    }

    public List<String> lines() {
        String title = "Group " + group.id() + ": " + group.state() + ", "
                + Units.count(group.members().size(), "member") + ", type " + group.type() + ", coordinator "
                + coordinator + ", " + (committed().findAny().isPresent() ? "lag " : "") + lagText();
        TextTable table = new TextTable("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        partitions.forEach(progress -> table.row(
                progress.partition().topic(),
                Integer.toString(progress.partition().partition()),
                Cells.number(progress.committed(), NO_COMMIT),
                Cells.number(progress.end(), Cells.UNKNOWN),
                Cells.number(progress.lag(), progress.committed().isPresent() ? Cells.UNKNOWN : Cells.NONE),
                progress.member().map(Member::id).orElse(Cells.NONE)));
        return Cells.paragraphs(Stream.concat(
                Stream.of(List.of(title)),
                Stream.of(table, memberTable())
                        .filter(each -> each.rows().size() > 1)
                        .map(TextTable::lines)));
    }

    private TextTable memberTable() {
        TextTable table = new TextTable("MEMBER", "CLIENT", "HOST", "PARTITIONS", "ASSIGNED", "TARGET");
        for (Member member : group.members()) {
            table.row(
                    member.id(),
                    member.clientId(),
                    member.host(),
                    Cells.number(
                            member.current().map(known -> known.partitions().size()), Cells.UNKNOWN),
                    member.current().map(GroupReport::text).orElse(Cells.UNKNOWN),
                    member.target()
                            .map(target -> member.isReconciling() ? text(target) : "reached")
                            .orElse(Cells.NONE));
        }
        return table;
    }

    /** Such as "orders:0,1;returns:2", or "active:0_1;standby:0_0" in a streams group. */
    private static String text(Assignment assignment) {
        Map<String, ? extends List<?>> parts = assignment.tasks().isEmpty() ? assignment.byTopic() : assignment.tasks();
        String text = parts.entrySet().stream()
                .filter(part -> !part.getValue().isEmpty())
                .map(part -> part.getKey() + ":" + Cells.list(part.getValue()))
                .collect(Collectors.joining(";"));
        return text.isEmpty() ? "nothing" : text;
    }

    /** The fields that a list shows. */
    public Map<String, Object> summary() {
        return ImmutableMap.of(
                "name",
                group.id(),
                "type",
                group.type(),
                "state",
                group.state(),
                "members",
                group.members().size(),
                "topics",
                topics(),
                "lag",
                lag(),
                "uncommitted",
                uncommitted());
    }

    public Map<String, Object> document() {
        return ImmutableMap.of(
                "name",
                group.id(),
                "type",
                group.type(),
                "state",
                group.state(),
                "coordinator",
                coordinator,
                "lag",
                lag(),
                "uncommitted",
                uncommitted(),
                "members",
                group.members().stream()
                        .map(member -> ImmutableMap.of(
                                "id",
                                member.id(),
                                "clientId",
                                member.clientId(),
                                "instanceId",
                                member.instanceId(),
                                "host",
                                member.host(),
                                "assignment",
                                member.current().map(GroupReport::fields),
                                "targetAssignment",
                                member.target().map(GroupReport::fields)))
                        .toList(),
                "partitions",
                partitions.stream()
                        .map(progress -> ImmutableMap.of(
                                "topic", progress.partition().topic(),
                                "partition", progress.partition().partition(),
                                "committedOffset", progress.committed(),
                                "endOffset", progress.end(),
                                "lag", progress.lag(),
                                "member", progress.member().map(Member::id)))
                        .toList());
    }

    private static Map<String, Object> fields(Assignment assignment) {
        return ImmutableMap.of(
                "topics",
                assignment.byTopic().entrySet().stream()
                        .map(topic -> ImmutableMap.of("topic", topic.getKey(), "partitions", topic.getValue()))
                        .toList(),
                "tasks",
                assignment.tasks());
    }
}
