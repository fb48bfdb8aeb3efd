package io.regent.container;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;

/** The topics of {@code KAFKA_CREATE_TOPICS}, as {@code NAME:PARTITIONS:REPLICAS:CLEANUP_POLICY}. */
final class CreateTopicsVariable {

    private static final String VARIABLE = "KAFKA_CREATE_TOPICS";
    private static final int BROKERS_DEFAULT = -1;
    private static final Pattern TOPIC = Pattern.compile(
            "([^:]+)(?::([1-9]\\d{0,8})?(?::([1-9]\\d{0,3})?(?::((?:compact|delete)(?:,(?:compact|delete))?)?)?)?)?");

    private CreateTopicsVariable() {}

    /** @throws CommandFailure naming the entry that is wrong */
    static List<CreatableTopic> of(Draft draft) {
        // The value of a key loses its final line break, which is a common separator. So the separator is read from the
        // variable itself.
        String separator = draft.variable(VARIABLE + "_SEPARATOR").orElse(",");
        var _ = draft.take(VARIABLE + "_SEPARATOR");
        // Compose passes on the shell's way to write a line break as it stands.
        CharMatcher separators = separator.contains("\\n") ? CharMatcher.is('\n') : CharMatcher.anyOf(separator + "\n");
        Map<String, CreatableTopic> topics = new LinkedHashMap<>();
        Splitter.on(separators)
                .trimResults(CharMatcher.whitespace().or(CharMatcher.anyOf("\"'")))
                .omitEmptyStrings()
                .splitToStream(draft.take(VARIABLE).orElse(""))
                .map(CreateTopicsVariable::parse)
                .forEach(topic -> topics.putIfAbsent(topic.name(), topic));
        return List.copyOf(topics.values());
    }

    private static CreatableTopic parse(String entry) {
        Matcher parts = TOPIC.matcher(entry);
        if (!parts.matches()) {
            throw new CommandFailure(
                    VARIABLE + ": '" + Printable.of(entry)
                            + "' is not NAME:PARTITIONS:REPLICAS with numbers from 1, optionally followed by :compact or :delete");
        }
        Topic.validate(parts.group(1), "the name", problem -> {
            throw new CommandFailure(VARIABLE + ": " + Printable.of(problem));
        });
        CreatableTopic topic = new CreatableTopic()
                .setName(parts.group(1))
                .setNumPartitions(number(parts.group(2)))
                .setReplicationFactor((short) number(parts.group(3)));
        if (parts.group(4) != null) {
            topic.configs()
                    .add(new CreatableTopicConfig()
                            .setName(TopicConfig.CLEANUP_POLICY_CONFIG)
                            .setValue(parts.group(4)));
        }
        return topic;
    }

    private static int number(String digits) {
        return digits == null ? BROKERS_DEFAULT : Integer.parseInt(digits);
    }
}
