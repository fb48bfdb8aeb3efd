package io.regent.broker.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LoggerAlterationsTest {

    @Test
    void aLoggerCanBeSwitchedOffAgain() {
        String name = LoggerFactory.getLogger(LoggerAlterationsTest.class).getName();
        LogbackLoggers loggers = new LogbackLoggers();

        new LoggerAlterations(loggers)
                .alter(
                        new ConfigChange(List.of(new ConfigChange.Op(name, AlterConfigOp.OpType.SET.id(), "OFF"))),
                        false);

        assertThat(loggers.levels()).containsEntry(name, "OFF");
    }
}
