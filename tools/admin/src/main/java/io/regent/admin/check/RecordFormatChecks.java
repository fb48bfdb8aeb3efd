package io.regent.admin.check;

import static io.regent.controller.port.RecordFormats.BROKER_KEY;
import static io.regent.controller.port.RecordFormats.TOPIC_KEY;

import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.RecordFormats;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the brokers of Apache Kafka that write a record format without leader epochs. Their followers truncate to the
 * high watermark in each new epoch, so an election soon afterwards can lose acknowledged records. Only a known format
 * is reported. Pure.
 */
final class RecordFormatChecks {

    private RecordFormatChecks() {}

    static List<Finding> of(Observation seen) {
        List<Integer> brokers = seen.surveys().values().stream()
                .filter(RecordFormats::mayApplyKeys)
                .map(BrokerSurvey::id)
                .sorted()
                .toList();
        List<Integer> byDefault = brokers.stream()
                .filter(id -> isOld(seen.surveys().get(id).setting(BROKER_KEY)))
                .toList();
        List<String> topics = seen.image().stream()
                .flatMap(image -> image.topics().stream())
                .filter(topic -> isOld(Optional.ofNullable(topic.config().get(TOPIC_KEY))))
                .map(TopicImage::name)
                .sorted()
                .toList();
        List<Finding> findings = new ArrayList<>();
        if (!byDefault.isEmpty()) {
            findings.add(warning(BROKER_KEY, byDefault, "by default"));
        }
        if (!brokers.isEmpty() && !topics.isEmpty()) {
            findings.add(warning(TOPIC_KEY, brokers, "for these topics: " + Finding.some(topics)));
        }
        return findings;
    }

    private static boolean isOld(Optional<String> format) {
        return format.filter(RecordFormats::isOld).isPresent();
    }

    private static Finding warning(String key, List<Integer> brokers, String where) {
        return new Finding(
                "old-record-format",
                Level.WARNING,
                "The brokers " + brokers + " may write a record format older than that of Kafka 0.11 " + where
                        + ". Such logs have no leader epochs, so a change of leader soon after another change of the"
                        + " partition can lose records, even with acks=all.",
                Optional.of(key),
                brokers,
                "Upgrade the consumers that need the old format, and raise " + key + " to 0.11.0 or newer.");
    }
}
