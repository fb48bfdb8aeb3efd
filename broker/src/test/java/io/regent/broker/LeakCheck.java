package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Fails a test class after which Netty has reported a buffer that was never released. It applies to all tests of the
 * module.
 */
public final class LeakCheck implements BeforeAllCallback, AfterAllCallback {
    private final Queue<String> leaks = new ConcurrentLinkedQueue<>();

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().startsWith("LEAK")) {
                leaks.add(event.getFormattedMessage()
                        .lines()
                        .filter(line -> !line.contains("org.junit."))
                        .collect(Collectors.joining("\n")));
            }
        }
    };

    @Override
    public void beforeAll(ExtensionContext context) {
        appender.start();
        ((Logger) LoggerFactory.getLogger(ResourceLeakDetector.class)).addAppender(appender);
    }

    /** Netty notices a leak when the buffer has been collected and another is allocated. */
    @Override
    public void afterAll(ExtensionContext context) {
        System.gc();
        PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
        List<String> found = List.copyOf(leaks);
        leaks.clear();
        assertThat(found).as("buffers that this or an earlier class has leaked").isEmpty();
    }
}
