package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import org.junit.jupiter.api.Test;

class WriteHoldTest {
    private final WriteHold hold = new WriteHold(new FakeTime(0), 5);

    @Test
    void appendsInProgressDelayTheConfirmationInWhateverOrderTheyEnd() {
        assertThat(hold.tryBeginAppend()).isTrue();
        assertThat(hold.tryBeginAppend()).isTrue();
        hold.begin(1, 2);
        assertThat(hold.confirm(5)).isFalse();

        hold.endAppend(7);
        hold.endAppend(6);

        assertThat(hold.tryBeginAppend()).isFalse();
        assertThat(hold.confirm(6)).isFalse();
        assertThat(hold.confirm(7)).isTrue();
    }
}
