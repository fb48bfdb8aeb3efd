package io.regent.lab.drill.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class PastTest {
    private final Past.Converter converter = new Past.Converter();

    @Test
    void laterItemsChangeTheNamedSize() {
        assertThat(converter.convert("used,commits=7")).isEqualTo(new Past(4_000, 1_000_000_000, 7));
        assertThat(converter.convert("bytes=2MB,partitions=5")).isEqualTo(new Past(5, 2_000_000, 0));
    }

    @Test
    void moreReplicasThanABrokerCanOpenAreRefused() {
        Past past = converter.convert("partitions=20000");

        past.requireFiles(3, 4, 20_000);
        assertThatThrownBy(() -> past.requireFiles(3, 3, 20_000)).hasMessageContaining("ulimit -n");
    }

    @Test
    void unknownItemsAndImpossibleNumbersAreRefused() {
        for (String text : List.of(
                "", "old", "used,", "topics=1", "partitions=0", "partitions=4294967297", "commits=-1", "bytes=x")) {
            assertThatThrownBy(() -> converter.convert(text), "%s", text).isInstanceOf(TypeConversionException.class);
        }
    }
}
