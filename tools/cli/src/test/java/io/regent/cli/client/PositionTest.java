package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class PositionTest {
    private final Position.Converter converter =
            new Position.Converter(Clock.fixed(Instant.parse("2026-03-01T12:00:00Z"), ZoneId.of("Europe/Berlin")));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01",
                "2026-03-01T00:00",
                "2026-03-01 00:00:00,000",
                "2026-02-28T23:00Z",
                "2026-02-28 23:00:00 UTC",
                "2026-02-28 18:00:00 -0500",
                "2026-03-01T04:30+05:30",
                "13h",
                "-13h",
                "12h60m ago",
                "@1772319600",
                "@1772319600000"
            })
    void theUsualSpellingsOfATimeMeanTheSameInstant(String text) {
        assertThat(converter.convert(text)).isEqualTo(new Position.At(Instant.parse("2026-02-28T23:00:00Z")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2026-02-30",
                "01/03/2026",
                "14:30",
                "@17723196000",
                "+5",
                "1.5",
                "6M",
                "2026-03-01 14:30 CST"
            })
    void anAmbiguousOrImpossiblePositionIsRefused(String text) {
        assertThatThrownBy(() -> converter.convert(text)).isInstanceOf(TypeConversionException.class);
    }
}
