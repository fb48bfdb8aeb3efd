package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                "@-13h",
                "PT13H",
                "13 hours ago",
                "00:00",
                "0:00+01:00",
                "12h60m ago",
                "@1772319600",
                "@1772319600000"
            })
    void theUsualSpellingsOfATimeMeanTheSameInstant(String text) {
        assertThat(converter.convert(text)).extracting("time").isEqualTo(Instant.parse("2026-02-28T23:00:00Z"));
    }

    @Test
    void aZoneIsNamedOnlyIfItWasAssumed() {
        assertThat(converter.convert("9:30").text()).contains("2026-03-01T08:30:00Z", "Europe/Berlin");
        assertThat(converter.convert("9:30Z").text()).isEqualTo("2026-03-01T09:30:00Z");
    }

    @ParameterizedTest
    @CsvSource({
        "6M ago,months,minutes",
        "01/03/2026,day,month",
        "@17723196000,seconds,milliseconds",
        "2025-10-26T02:30,02:30+02:00,02:30+01:00",
        "2025-03-30T02:30,02:30+01:00,02:30+02:00"
    })
    void aRefusalNamesBothReadings(String text, String one, String other) {
        assertThatThrownBy(() -> converter.convert(text)).hasMessageContainingAll("may", one, other);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2026-02-30",
                "01/03/2026",
                "24:30",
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
