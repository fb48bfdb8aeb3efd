package io.regent.admin.dump;

import com.google.common.base.Utf8;
import io.regent.admin.output.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.utils.Utils;

/** How the key and the value of a record are shown. Stateless. */
public enum Decoder {
    /** The records of {@code __consumer_offsets}, of all group protocols. */
    OFFSETS,
    /** The records of {@code __transaction_state}. */
    TRANSACTIONS,
    /** As text, or in Base64 if they are not UTF-8. */
    NONE;

    static Decoder of(Path log) {
        return switch (String.valueOf(log.getFileName()).replaceFirst("-\\d+(\\.\\w+-[a-z]+)?$", "")) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> OFFSETS;
            case Topic.TRANSACTION_STATE_TOPIC_NAME -> TRANSACTIONS;
            default -> NONE;
        };
    }

    Document describe(Record record) {
        return Document.of("offset", record.offset())
                .with("timestamp", record.timestamp())
                .with(content(record))
                .with(
                        "headers",
                        Stream.of(record.headers())
                                .map(header -> Document.of("key", header.key()).with(field("value", header.value())))
                                .toList());
    }

    private Document content(Record record) {
        try {
            return switch (this) {
                case OFFSETS -> InternalRecords.ofGroup(record.key(), record.value());
                case TRANSACTIONS -> InternalRecords.ofTransaction(record.key(), record.value());
                case NONE -> plain(record);
            };
        } catch (IOException | RuntimeException e) {
            // This is no damage: the checksum is right, and a newer broker may have written the record.
            return Document.of("schema", "unknown").with(plain(record));
        }
    }

    private static Document plain(Record record) {
        return field("key", Utils.toNullableArray(record.key()))
                .with(field("value", Utils.toNullableArray(record.value())));
    }

    private static Document field(String name, byte[] bytes) {
        if (bytes == null) {
            return Document.of(name, null);
        }
        return Utf8.isWellFormed(bytes)
                ? Document.of(name, Utils.utf8(bytes))
                : Document.of(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
}
