package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.primitives.Ints;
import io.regent.admin.reading.Group;
import io.regent.admin.reading.Groups;
import io.regent.admin.reading.Reading;
import io.regent.broker.group.outline.GroupOutline;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes groups, their members and their lag. docs/reference/topics-and-groups.md describes each field. Any thread. */
public final class GroupsJson {
    private static final JsonFactory JSON = new JsonFactory();

    /** The groups in the summary: enough to see who lags. */
    private static final ClusterQuery SUMMARY = new ClusterQuery("", false, 0, 10);

    private static final List<String> NOT_READ = List.of("The brokers have not reported yet");

    private final Reading<Groups> reading;

    GroupsJson(Reading<Groups> reading) {
        this.reading = reading;
    }

    public void writeAll(OutputStream out, ClusterQuery query) throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            list(json, query);
        }
    }

    /** Starts the reading that {@link #writeSummary} waits for. */
    void prepare() {
        reading.refresh();
    }

    void writeSummary(JsonGenerator json) throws IOException {
        json.writeFieldName("groups");
        list(json, SUMMARY);
    }

    private void list(JsonGenerator json, ClusterQuery query) throws IOException {
        Optional<Reading.Sample<Groups>> sample = reading.get();
        Optional<Groups> groups = sample.map(Reading.Sample::value);
        // An empty list would claim that there are no groups.
        Optional<List<Group>> known = groups.filter(
                        found -> found.isComplete() || !found.all().isEmpty())
                .map(Groups::all);
        json.writeStartObject();
        head(json, sample);
        json.writeObjectField("total", known.map(List::size).orElse(null));
        JsonFields.number(json, "lag", groups.map(Groups::lag).orElse(OptionalLong.empty()));
        JsonFields.number(
                json,
                "uncommittedPartitions",
                groups.map(Groups::uncommittedPartitions).orElse(OptionalLong.empty()));
        JsonFields.page(
                json,
                known.map(all -> all.stream()
                        .filter(group -> group.id().contains(query.filter()))
                        .toList()),
                query,
                GroupsJson::row);
        json.writeEndObject();
    }

    /** Writes one group with its members and partitions, if it is found. */
    public Lookup writeOne(OutputStream out, String id, ClusterQuery query) throws IOException {
        Optional<Reading.Sample<Groups>> sample = reading.get();
        Optional<Groups> groups = sample.map(Reading.Sample::value);
        Optional<Group> group = groups.flatMap(found ->
                found.all().stream().filter(each -> each.id().equals(id)).findFirst());
        if (group.isEmpty()) {
            return groups.filter(Groups::isComplete).isPresent() ? Lookup.ABSENT : Lookup.NOT_KNOWN;
        }
        Optional<Group.Details> details = group.get().details();
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            head(json, sample);
            row(json, group.get());
            JsonFields.objects(json, "memberRows", details.map(Group.Details::members), GroupsJson::member);
            JsonFields.page(json, details.map(Group.Details::positions), query, GroupsJson::position);
            json.writeEndObject();
        }
        return Lookup.FOUND;
    }

    private static void head(JsonGenerator json, Optional<Reading.Sample<Groups>> sample) throws IOException {
        List<String> problems = sample.map(found -> found.value().problems()).orElse(NOT_READ);
        JsonFields.times(json, sample);
        json.writeBooleanField("complete", problems.isEmpty());
        JsonFields.texts(json, "problems", Optional.of(problems));
    }

    private static void row(JsonGenerator json, Group group) throws IOException {
        Optional<Group.Details> details = group.details();
        json.writeStringField("id", group.id());
        json.writeStringField(
                "type", details.map(found -> found.type().toString()).orElse(null));
        json.writeStringField("state", details.map(Group.Details::state).orElse(null));
        json.writeNumberField("coordinator", group.coordinator());
        json.writeObjectField(
                "members", details.map(found -> found.members().size()).orElse(null));
        JsonFields.texts(
                json,
                "topics",
                details.map(found -> found.positions().stream()
                        .map(Group.Position::topic)
                        .distinct()
                        .toList()));
        json.writeObjectField(
                "partitions", details.map(found -> found.positions().size()).orElse(null));
        JsonFields.number(json, "lag", group.lag());
        json.writeObjectField(
                "uncommittedPartitions",
                details.map(Group.Details::uncommittedPartitions).orElse(null));
    }

    private static void member(JsonGenerator json, GroupOutline.Member member) throws IOException {
        json.writeStringField("id", member.id());
        json.writeStringField("clientId", member.clientId());
        json.writeStringField("host", member.host());
        json.writeObjectField(
                "partitions",
                member.current().map(known -> known.partitions().size()).orElse(null));
        assignment(json, "assignment", member.current());
        assignment(json, "targetAssignment", member.target());
    }

    private static void assignment(JsonGenerator json, String field, Optional<GroupOutline.Assignment> assignment)
            throws IOException {
        if (assignment.isEmpty()) {
            json.writeNullField(field);
            return;
        }
        json.writeObjectFieldStart(field);
        JsonFields.objects(
                json,
                "topics",
                Optional.of(List.copyOf(assignment.get().byTopic().entrySet())),
                GroupsJson::topic);
        json.writeObjectFieldStart("tasks");
        for (Map.Entry<String, List<String>> role : assignment.get().tasks().entrySet()) {
            JsonFields.texts(json, role.getKey(), Optional.of(role.getValue()));
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void topic(JsonGenerator json, Map.Entry<String, List<Integer>> topic) throws IOException {
        json.writeStringField("topic", topic.getKey());
        json.writeFieldName("partitions");
        json.writeArray(Ints.toArray(topic.getValue()), 0, topic.getValue().size());
    }

    private static void position(JsonGenerator json, Group.Position position) throws IOException {
        json.writeStringField("topic", position.topic());
        json.writeNumberField("partition", position.partition());
        JsonFields.number(json, "committed", position.committed());
        JsonFields.number(json, "endOffset", position.end());
        JsonFields.number(json, "lag", position.lag());
        json.writeStringField("member", position.member().orElse(null));
    }
}
