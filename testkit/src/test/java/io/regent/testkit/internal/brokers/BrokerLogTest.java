package io.regent.testkit.internal.brokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A second context stands for the brokers' copy of Logback. The Spring example tests the real one. */
class BrokerLogTest {
    private static final String PREFIX = "io.regent.";
    private static final String LIBRARY = "org.apache.sample";
    private static final String BROKER = "io.regent.sample";

    private final LoggerContext ofBrokers = new LoggerContext();
    private final ListAppender<ILoggingEvent> ofTest = new ListAppender<>();
    private final List<Logger> watched = Stream.of(BROKER, PREFIX + LIBRARY)
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();

    @BeforeEach
    void connect() {
        new BrokerLog().configure(ofBrokers);
        ofTest.start();
        for (Logger logger : watched) {
            logger.setLevel(Level.DEBUG);
            logger.setAdditive(false);
            logger.addAppender(ofTest);
        }
    }

    @AfterEach
    void disconnect() {
        watched.forEach(Logger::detachAndStopAllAppenders);
    }

    @Test
    void byDefaultOnlyErrorsPassAndALibraryHasANameOfItsOwn() {
        assertThat(passing()).containsExactly("ERROR io.regent.sample", "ERROR io.regent.org.apache.sample");
        assertThat(ofTest.list).allSatisfy(event -> {
            assertThat(event.getFormattedMessage()).isEqualTo("the disk is full");
            assertThat(event.getThrowableProxy().getMessage()).isEqualTo("no space");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"info", "INFO", "true", ""})
    void theSwitchAddsTheBrokersProgressButNotTheLibrariesDumps(String value) {
        BrokerLog.setLevels(ofBrokers, BrokerLog.parse(value));

        assertThat(passing())
                .containsExactly(
                        "INFO io.regent.sample",
                        "WARN io.regent.sample",
                        "ERROR io.regent.sample",
                        "WARN io.regent.org.apache.sample",
                        "ERROR io.regent.org.apache.sample");
    }

    @Test
    void aValueThatIsNoLevelIsRefusedWithTheChoices() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BrokerLog.parse("loud"))
                .withMessage(
                        "the system property regent.testkit.log must be off, error, warn, info or debug, not: loud");
    }

    /** Logs at every level, and returns what arrives. */
    private List<String> passing() {
        for (String name : List.of(BROKER, LIBRARY)) {
            Logger logger = ofBrokers.getLogger(name);
            logger.debug("detail");
            logger.info("progress");
            logger.warn("retrying");
            logger.error("the {} is full", "disk", new IOException("no space"));
        }
        return ofTest.list.stream()
                .map(event -> event.getLevel() + " " + event.getLoggerName())
                .toList();
    }
}
