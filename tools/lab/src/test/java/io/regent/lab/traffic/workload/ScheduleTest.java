package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScheduleTest {
    private final Schedule schedule = new Schedule(1_000, 100);

    @Test
    void requestsThatAStallDelaysCountFromWhenTheyWereDue() {
        assertThat(schedule.start(1_000)).isEqualTo(1_000);
        schedule.answered(1_250);
        assertThat(schedule.start(1_250)).isEqualTo(1_100);
        schedule.answered(1_260);
        assertThat(schedule.start(1_260)).isEqualTo(1_200);
    }

    @Test
    void aLateTimerDoesNotCountAndDoesNotSlowThePace() {
        assertThat(schedule.start(1_040)).isEqualTo(1_040);
        assertThat(schedule.dueNanos()).isEqualTo(1_100);
    }
}
