package io.regent.broker.network;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** What is logged at any level until this is closed, with stack traces. */
public final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final List<String> LOGGERS =
            List.of("io.regent", "org.apache.kafka.common.security", "io.netty.handler.ssl", "org.jose4j");

    private final List<Logger> loggers =
            LOGGERS.stream().map(name -> (Logger) LoggerFactory.getLogger(name)).toList();
    private final List<Level> levels = loggers.stream().map(Logger::getLevel).toList();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LogLines() {
        start();
        for (Logger logger : loggers) {
            logger.setLevel(Level.TRACE);
            logger.addAppender(this);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getLevel() + " " + event.getFormattedMessage()
                + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    public List<String> containing(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    @Override
    public void close() {
        for (int i = 0; i < loggers.size(); i++) {
            loggers.get(i).detachAppender(this);
            loggers.get(i).setLevel(levels.get(i));
        }
    }
}
