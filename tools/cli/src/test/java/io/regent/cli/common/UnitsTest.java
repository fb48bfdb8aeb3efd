package io.regent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.Units;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "50MB,50000000",
        "50 mb/s,50000000",
        "1.5GiB,1610612736",
        "500k,500000",
        "4096,4096",
        "12B/s,12",
        "2Mi,2097152"
    })
    void ratesAreDecimalUnlessTheUnitIsBinary(String text, long bytes) {
        assertThat(UnitOptions.parseRate(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0",
                "-5MB",
                "1,5GB",
                "1.000",
                "50Mb",
                "50Mb/S",
                "50 Mb / s",
                "50Mbit",
                "50Mbps",
                "MB",
                "1e6",
                "99999999PB",
                "none"
            })
    void anAmbiguousOrImpossibleRateIsRefused(String text) {
        assertThatThrownBy(() -> UnitOptions.parseRate(text))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContaining("'" + text + "'");
    }

    @ParameterizedTest
    @CsvSource({"0,0", "500ms,500", "30s,30000", "5m,300000", "5 min,300000", "1h30m,5400000", "1.5d,129600000"})
    void durationsAddTheirParts(String text, long ms) {
        assertThat(UnitOptions.parseDuration(text)).isEqualTo(Duration.ofMillis(ms));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention.ms | 2w | 1209600000",
                "retention.ms | PT2H | 7200000",
                "retention.ms | P1DT6M | 86760000",
                "retention.ms | 1H30M | 5400000",
                "retention.ms | 2 days | 172800000",
                "retention.ms | -1 | -1",
                "retention.bytes | 6M | 6000000",
                "cleanup.policy | [compact, delete] | compact,delete",
                "listeners | [::1]:1,[::2] | [::1]:1,[::2]"
            })
    void aSettingTakesWhatPeopleType(String key, String typed, String stored) {
        assertThat(UnitOptions.withoutUnit(key, typed)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({
        "6M,months or minutes",
        "6 M,months or minutes",
        "1M15d,months or minutes",
        "P6M,28 to 31",
        "1y,365 or 366"
    })
    void anAmbiguousDurationIsRefusedWithItsReadingsInSettingsAndOptions(String text, String readings) {
        assertThatThrownBy(() -> UnitOptions.withoutUnit("retention.ms", text)).hasMessageContaining(readings);
        assertThatThrownBy(() -> new UnitOptions.SecondsConverter().convert(text))
                .hasMessageContaining(readings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "P", "PT", "30", "-1s", "5m3", "soon", "999999999d"})
    void aDurationWithoutUnitOrBoundIsRefused(String text) {
        assertThatThrownBy(() -> UnitOptions.parseDuration(text)).isInstanceOf(TypeConversionException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "0,0 B",
        "999,999 B",
        "1000,1 kB",
        "999999,1 MB",
        "50000000,50 MB",
        "1536000000,1.54 GB",
        "9223372036854775807,9.22 EB"
    })
    void bytesAreShownWithThreeDigits(long bytes, String text) {
        assertThat(Units.bytes(bytes)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"0,0 s", "250,250 ms", "59000,59 s", "200000,3 min 20 s", "3600000,1 h", "187260000,2 d 4 h"})
    void durationsAreShownInTheirTwoLargestUnits(long ms, String text) {
        assertThat(Units.duration(Duration.ofMillis(ms))).isEqualTo(text);
    }
}
