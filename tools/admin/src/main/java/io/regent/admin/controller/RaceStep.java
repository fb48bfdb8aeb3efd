package io.regent.admin.controller;

import io.regent.admin.health.IncidentText;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * One line of {@code regent controller --watch}.
 *
 * @param atMs when the command learned of it, by its own clock
 * @param afterMs the time since {@code /controller} was deleted, if the command saw that
 * @param holder the controller after this step
 */
public record RaceStep(Stage stage, long atMs, Optional<Long> afterMs, Optional<Holder> holder, String text) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

    /** Scripts read these names. */
    public enum Stage {
        /** The state at the start, or after a reconnect. */
        FOUND,
        GONE,
        ELECTED,
        /** All live brokers name the winner in their metadata. */
        KNOWN,
        /** Some brokers could not be queried, or did not name the winner in time. */
        UNCONFIRMED,
        ZOOKEEPER_LOST,
        UNREADABLE
    }

    public String line() {
        return "%s %8s  %s"
                .formatted(
                        TIME.format(Instant.ofEpochMilli(atMs).atZone(ZoneId.systemDefault())),
                        afterMs.map(ms -> "+" + IncidentText.duration(ms)).orElse(""),
                        text);
    }

    public Document document() {
        return Document.of("at", atMs)
                .with("stage", JsonValues.word(stage))
                .with("afterMs", afterMs)
                .with("controller", holder.map(Holder::id))
                .with("epoch", holder.map(Holder::epoch))
                .with("text", text);
    }
}
