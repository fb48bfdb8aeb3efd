package io.regent.admin.groups;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import io.regent.admin.reading.Group;
import io.regent.admin.reading.Group.Position;
import io.regent.admin.reading.GroupOffsets;
import io.regent.admin.reading.Logs;
import io.regent.admin.reading.OptionalLongs;
import io.regent.admin.topics.Selection;
import io.regent.broker.group.outline.GroupOutline;
import io.regent.broker.group.outline.GroupOutline.Assignment;
import io.regent.broker.group.outline.GroupOutline.Member;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * One consumer group with its lag, as text and as JSON. Pure.
 *
 * @param commits also those of deleted partitions, which have no position
 */
public record GroupReport(
        GroupOutline group,
        int coordinator,
        List<Position> partitions,
        Map<TopicPartition, Long> commits,
        Function<TopicPartition, Logs.OfPartition> logs) {
    private static final String NO_COMMIT = "no commit";

    /** It shows all partitions of the group's topics, also those without a commit. */
    public static GroupReport of(
            GroupOffsets group,
            int coordinator,
            MetadataSnapshot now,
            Function<TopicPartition, Logs.OfPartition> logs) {
        // A topic that is hidden from the user shows in assignments only, and leaves the lag unknown.
        var assigned = group.partitions().filter(each -> !group.committed().containsKey(each));
        var shown = Stream.concat(assigned, group.topics(now).flatMap(TopicMetadata::partitionIds));
        var positions = group.positions(shown, each -> logs.apply(each).end());
        return new GroupReport(
                group.group(),
                coordinator,
                positions,
                ImmutableSortedMap.copyOf(group.committed(), Selection.BY_NAME),
                logs);
    }

    /**
     * The records in the partitions without a commit; empty if that is unknown. They are not added to the lag, since
     * the consumers' own {@code auto.offset.reset} decides whether they will be read.
     */
    private OptionalLong uncommitted() {
        return OptionalLongs.sum(
                partitions,
                each -> each.committed().isPresent()
                        ? OptionalLong.of(0)
                        : logs.apply(each.id()).records());
    }

    public String lagText() {
        boolean isComplete = uncommitted().equals(OptionalLong.of(0));
        String rest = Cells.number(uncommitted(), Cells.UNKNOWN) + " without a commit";
        if (committed().findAny().isEmpty()) {
            return isComplete ? NO_COMMIT : rest;
        }
        return Cells.number(Group.lagOf(partitions), Cells.UNKNOWN)
                + (isComplete ? "" : " + " + rest)
                + (beyondEnd().isEmpty() ? "" : " (" + Units.count(beyondEnd().size(), "commit") + " beyond the end)");
    }

    /** The partitions whose log ends before the group's commit, as after an unclean election. */
    private List<TopicPartition> beyondEnd() {
        return partitions.stream()
                .filter(position -> position.lag().orElse(0) < 0)
                .map(Position::id)
                .toList();
    }

    public Optional<String> warning() {
        return beyondEnd().stream()
                .findFirst()
                .map(first -> "group " + group.id() + " has committed beyond the end of " + first
                        + (beyondEnd().size() > 1 ? " and " + (beyondEnd().size() - 1) + " more" : "")
                        + ", and may skip new records; move it with \"regent group reset\"");
    }

    public Optional<String> unreadWarning() {
        if (group.unreadTopics().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("group " + group.id() + " subscribes to " + String.join(", ", group.unreadTopics())
                + ", which no member reads; once all members have the same topics, add a member to start a rebalance");
    }

    /** Why the coordinator would refuse to change the group's offsets; empty if the group has no members. */
    public Optional<String> whyInUse() {
        return group.members().stream()
                .findFirst()
                .map(first -> "group " + group.id() + " has "
                        + Units.count(group.members().size(), "member") + ", such as client " + first.clientId()
                        + " on " + first.host() + "; stop its consumers first");
    }

    /** @throws CommandFailure if the group has members */
    public void requireUnused() {
        whyInUse().ifPresent(reason -> {
            throw new CommandFailure(reason);
        });
    }

    private Stream<Position> committed() {
        return partitions.stream().filter(position -> position.committed().isPresent());
    }

    public List<String> topics() {
        return partitions.stream().map(Position::topic).distinct().toList();
    }

    public List<String> lines() {
        String title = "Group " + group.id() + ": " + group.state() + ", "
                + Units.count(group.members().size(), "member") + ", type " + group.type() + ", coordinator "
                + coordinator + ", " + (committed().findAny().isPresent() ? "lag " : "") + lagText();
        TextTable table = new TextTable("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        partitions.forEach(position -> table.row(
                position.topic(),
                Integer.toString(position.partition()),
                Cells.number(position.committed(), NO_COMMIT),
                Cells.number(position.end(), Cells.UNKNOWN),
                Cells.number(position.lag(), position.committed().isPresent() ? Cells.UNKNOWN : Cells.NONE),
                position.member().orElse(Cells.NONE)));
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
    public Document summary() {
        return head().with("members", group.members().size())
                .with("topics", topics())
                .with("lag", Group.lagOf(partitions))
                .with("uncommitted", uncommitted())
                .with("beyondEnd", beyondEnd());
    }

    public Document document() {
        return head().with("coordinator", coordinator)
                .with("lag", Group.lagOf(partitions))
                .with("uncommitted", uncommitted())
                .with("beyondEnd", beyondEnd())
                .with("unreadTopics", group.unreadTopics())
                .with("members", Lists.transform(group.members(), GroupReport::member))
                .with("partitions", Lists.transform(partitions, each -> position(each, "committedOffset")));
    }

    private Document head() {
        return Document.of("name", group.id()).with("type", group.type()).with("state", group.state());
    }

    /** @param committedField the commands and the endpoint were released with different names for it */
    public static Document position(Position position, String committedField) {
        return Document.of("topic", position.topic())
                .with("partition", position.partition())
                .with(committedField, position.committed())
                .with("endOffset", position.end())
                .with("lag", position.lag())
                .with("member", position.member());
    }

    private static Document member(Member member) {
        return Document.of("id", member.id())
                .with("clientId", member.clientId())
                .with("instanceId", member.instanceId())
                .with("host", member.host())
                .with(assignments(member));
    }

    public static Document assignments(Member member) {
        return Document.of("assignment", member.current().map(GroupReport::assignment))
                .with("targetAssignment", member.target().map(GroupReport::assignment));
    }

    private static Document assignment(Assignment assignment) {
        List<Document> topics = assignment.byTopic().entrySet().stream()
                .map(topic -> Document.of("topic", topic.getKey()).with("partitions", topic.getValue()))
                .toList();
        return Document.of("topics", topics).with("tasks", assignment.tasks());
    }
}
