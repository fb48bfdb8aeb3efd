package io.regent.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NumbersTest {
    @Test
    void theMedianIsTheMiddleOneAndOneOutlierDoesNotMoveIt() {
        assertThat(Numbers.median(List.of(900, 30_000, 1_000))).hasValue(1_000);
    }

    @Test
    void theMedianOfAnEvenNumberIsTheMeanOfTheMiddleTwo() {
        assertThat(Numbers.median(List.of(4, 1, 3, 2))).hasValue(2.5);
    }

    @Test
    void nothingMeasuredHasNoMedian() {
        assertThat(Numbers.median(List.of())).isEmpty();
    }

    @Test
    void preciseTimesHaveThreeDigits() {
        assertThat(Numbers.precise(34_560)).isEqualTo("34.6 s");
        assertThat(Numbers.precise(1_234)).isEqualTo("1.23 s");
        assertThat(Numbers.precise(123.4)).isEqualTo("123 ms");
        assertThat(Numbers.precise(12.36)).isEqualTo("12.4 ms");
    }
}
