package io.regent.broker.log;

import io.regent.broker.log.recovery.LogLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A budget with room for one state, for tests outside this package. */
public final class TinyProducerBudget implements AutoCloseable {
    public final ProducerBudget budget;

    private final LogFixture fixture;
    /** The budget refers to its logs only weakly. */
    private final List<PartitionLog> logs = new ArrayList<>();

    public TinyProducerBudget(Path logDir) {
        fixture = new LogFixture(logDir);
        budget = fixture.environment.producerBudget();
        budget.setLimit(1);
    }

    /** Raises the limit to 100 states, and lets producers write once each, with a pause after each. */
    public void writeOnce(int producers, long pauseMs) {
        budget.setLimit(100);
        PartitionLog log = fixture.open(LogFixture.config(), LogLoader.Checkpoints.NEW_LOG);
        for (int id = 0; id < producers; id++) {
            LogFixture.append(log, LogFixture.idempotent(id, 0, 0, LogFixture.record("k", "v")));
            fixture.scheduler.advance(pauseMs);
        }
        logs.add(log);
    }

    public void exceed() {
        budget.stateAppended();
        budget.stateAppended();
    }

    @Override
    public void close() {
        logs.forEach(PartitionLog::close);
    }
}
