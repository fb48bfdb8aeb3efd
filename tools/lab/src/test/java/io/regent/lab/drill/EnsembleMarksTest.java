package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.report.TimelineEvent;
import io.regent.lab.drill.system.Ensemble;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Servers 1 and 2 survive, and server 3 is lost. */
class EnsembleMarksTest {
    private final FailoverTimeline timeline = new FailoverTimeline(System.nanoTime());
    private final List<Integer> reconnected = new ArrayList<>();
    private List<Ensemble.Role> roles = List.of();
    private boolean refusesWrites;

    private final class Survivors implements Ensemble {
        @Override
        public List<Integer> servers() {
            return List.of(1, 2, 3);
        }

        @Override
        public EnsembleTimes times() {
            return EnsembleTimes.RECOMMENDED;
        }

        @Override
        public String connectString(int server) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Ensemble.Role roleOf(int server) {
            return roles.get(server - 1);
        }

        @Override
        public boolean hasSession(int server, long session) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void disconnect(int server, long session) {
            throw new UnsupportedOperationException();
        }
    }

    private EnsembleMarks ledBy(int leader) {
        return new EnsembleMarks(new Survivors(), List.of(1, 2), leader, timeline, reconnected::add, () -> {
            if (refusesWrites) {
                throw new CommandFailure("connection lost");
            }
        });
    }

    private boolean poll(EnsembleMarks marks, Ensemble.Role first, Ensemble.Role second) {
        roles = List.of(first, second);
        return marks.poll();
    }

    @Test
    void anElectionIsMarkedOnceAndAWriteOnlyWhenItSucceeds() {
        EnsembleMarks marks = ledBy(3);

        assertThat(poll(marks, Ensemble.Role.FOLLOWER, Ensemble.Role.FOLLOWER)).isFalse();
        assertThat(timeline.all()).isEmpty();
        assertThat(poll(marks, Ensemble.Role.ELECTING, Ensemble.Role.ELECTING)).isFalse();
        assertThat(poll(marks, Ensemble.Role.ELECTING, Ensemble.Role.LEADER)).isFalse();
        refusesWrites = true;
        assertThat(poll(marks, Ensemble.Role.FOLLOWER, Ensemble.Role.LEADER)).isFalse();
        refusesWrites = false;
        assertThat(marks.poll()).isTrue();

        assertThat(reconnected).containsExactly(2, 2);
        assertThat(timeline.all())
                .extracting(TimelineEvent::stage)
                .containsExactly(Stage.ZOOKEEPER_ELECTING, Stage.ZOOKEEPER_ELECTED, Stage.ZOOKEEPER_WRITABLE);
    }

    @Test
    void theLossOfAFollowerNeedsNoElectionAndNoNewSession() {
        assertThat(poll(ledBy(1), Ensemble.Role.LEADER, Ensemble.Role.FOLLOWER)).isTrue();

        assertThat(reconnected).isEmpty();
        assertThat(timeline.all()).extracting(TimelineEvent::stage).containsExactly(Stage.ZOOKEEPER_WRITABLE);
    }
}
