package io.regent.broker.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DeferredLoggingTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(DeferredLoggingTest.class);
    private final CountDownLatch disk = new CountDownLatch(1);
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private final class StalledAppender extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            var _ = Uninterruptibles.awaitUninterruptibly(disk, Duration.ofSeconds(5));
            lines.add(event.getFormattedMessage());
        }
    }

    @Test
    void aStalledLogHoldsNoThreadAndGetsItsLinesLater() {
        StalledAppender appender = new StalledAppender();
        appender.start();
        log.setLevel(Level.INFO);
        log.addAppender(appender);
        try (DeferredLogging logging = new DeferredLogging()) {
            logging.defer(true);
            log.info("line {}", 1);
            log.debug("not wanted");
            log.atInfo().log("line {}", 2);
            assertThat(lines).isEmpty();

            disk.countDown();
            await().untilAsserted(() -> assertThat(lines).containsExactly("line 1", "line 2"));
            logging.defer(false);
            log.info("at once");
            assertThat(lines).endsWith("at once");
        } finally {
            log.detachAppender(appender);
        }
    }
}
