package io.regent.controller.sim.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import com.yammer.metrics.reporting.JmxReporter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * A readable trace of a simulation: its events and the log lines of its nodes, in order. When it is off, it costs
 * nothing and records only errors with an exception.
 */
public final class SimTrace {

    /** Only the last lines are kept: older ones do not explain a violation. */
    private static final int MAX_LINES = 2_000;

    private static final ThreadLocal<SimTrace> CURRENT = new ThreadLocal<>();

    private final SimClock clock;
    private final boolean wanted;
    private final Deque<String> lines = new ArrayDeque<>();
    private String error = "";
    private int digest;

    static {
        Logger logger = (Logger) LoggerFactory.getLogger("io.regent");
        Listener listener = new Listener();
        listener.setContext((LoggerContext) LoggerFactory.getILoggerFactory());
        listener.start();
        logger.addAppender(listener);
    }

    /** Receives what the thread of a simulation logs. */
    private static final class Listener extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            SimTrace trace = CURRENT.get();
            if (trace != null) {
                trace.logged(event);
            }
        }
    }

    private SimTrace(SimClock clock, boolean wanted) {
        this.clock = clock;
        this.wanted = wanted;
    }

    /** Starts a trace of the calling thread. */
    public static SimTrace begin(SimClock clock, boolean wanted) {
        SimTrace trace = new SimTrace(clock, wanted);
        CURRENT.set(trace);
        return trace;
    }

    public static void end() {
        CURRENT.remove();
    }

    /** Sets the controller's loggers to errors only, or to everything, and keeps their output off the console. */
    public static AutoCloseable quiet(boolean allIsWanted) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.regent");
        Level before = logger.getLevel();
        boolean additive = logger.isAdditive();
        logger.setLevel(allIsWanted ? Level.INFO : Level.ERROR);
        logger.setAdditive(false);
        // Nodes of several simulations in one process register the same bean names.
        Logger beans = (Logger) LoggerFactory.getLogger(JmxReporter.class);
        Level beansBefore = beans.getLevel();
        beans.setLevel(Level.OFF);
        return () -> {
            beans.setLevel(beansBefore);
            logger.setLevel(before);
            logger.setAdditive(additive);
        };
    }

    public boolean isWanted() {
        return wanted;
    }

    public void add(String line) {
        if (wanted) {
            String timed = String.format("%8d  %s", clock.nowMs(), line);
            digest = 31 * digest + timed.hashCode();
            lines.add(timed);
            if (lines.size() > MAX_LINES) {
                lines.poll();
            }
        }
    }

    private void logged(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        if (event.getLevel() == Level.ERROR && thrown != null && error.isEmpty()) {
            error = event.getFormattedMessage() + ": " + thrown.getClassName() + ": " + thrown.getMessage() + " at "
                    + (thrown.getStackTraceElementProxyArray().length > 0
                            ? thrown.getStackTraceElementProxyArray()[0]
                            : "?");
        }
        if (wanted) {
            add("    " + event.getFormattedMessage() + (thrown == null ? "" : " " + thrown.getMessage()));
        }
    }

    /** The first exception that was logged as an error; empty when there was none. */
    public String error() {
        return error;
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** A hash of all lines so far, also of dropped ones. */
    public int digest() {
        return digest;
    }
}
