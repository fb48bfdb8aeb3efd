package io.regent.admin.groups;

import com.google.common.collect.Maps;
import io.regent.admin.common.Shell;
import io.regent.admin.connect.Destination;
import io.regent.admin.output.Cells;
import io.regent.admin.topics.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Writes the commands that take back a change of a group's offsets. Pure. */
public final class OffsetUndo {
    private OffsetUndo() {}

    /** @param before the group's commits before the change */
    public static List<String> commands(
            String group, Set<TopicPartition> changed, Map<TopicPartition, Long> before, Destination cluster) {
        List<String> commands = new ArrayList<>();
        List<String> lines = OffsetFile.linesOf(Maps.filterKeys(before, changed::contains));
        if (!lines.isEmpty()) {
            commands.add("printf '%s\\n' " + String.join(" ", lines) + " | "
                    + cluster.suggest("group restore - --group=" + Shell.quoted(group) + " --execute"));
        }
        Map<String, List<Integer>> added = changed.stream()
                .filter(partition -> !before.containsKey(partition))
                .sorted(Selection.BY_NAME)
                .collect(Collectors.groupingBy(
                        TopicPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        if (!added.isEmpty()) {
            String topics = added.entrySet().stream()
                    .map(topic -> " --topic=" + topic.getKey() + ":" + Cells.list(topic.getValue()))
                    .collect(Collectors.joining());
            commands.add(cluster.suggest("group delete" + topics + " --execute") + " -- " + Shell.quoted(group));
        }
        return commands;
    }
}
