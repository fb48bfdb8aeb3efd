package io.regent.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The processor time, in user and system mode, of this JVM and of the processes that it has started.
 *
 * <p>A process that outlives its parent, as a node of {@code regent cluster up} does, belongs to no test and is not
 * counted. Without Linux's {@code /proc}, children count only while they run.
 *
 * @param children of all descendants, whether they still run or have ended
 */
record ProcessorTime(Duration own, Duration children) {

    /** Linux reports times in hundredths of a second, whatever the rate of its timer is. */
    private static final Duration TICK = Duration.ofMillis(10);

    /** The positions of {@code cutime} and {@code cstime} among the fields after the name of the command. */
    private static final int CHILDREN_USER_FIELD = 13;

    private static final int CHILDREN_SYSTEM_FIELD = 14;

    /** Returns the time since the start of this JVM. */
    static ProcessorTime now() {
        ProcessHandle self = ProcessHandle.current();
        Duration children = self.descendants()
                .map(child -> ownTime(child).plus(timeOfEndedChildren(child)))
                .reduce(timeOfEndedChildren(self), Duration::plus);
        return new ProcessorTime(ownTime(self), children);
    }

    /** A child that has left this JVM's descendants takes its time along, so the result is limited to zero. */
    ProcessorTime since(ProcessorTime earlier) {
        Duration ofChildren = children.minus(earlier.children);
        return new ProcessorTime(own.minus(earlier.own), ofChildren.isNegative() ? Duration.ZERO : ofChildren);
    }

    Duration total() {
        return own.plus(children);
    }

    private static Duration ownTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private static Duration timeOfEndedChildren(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"), ISO_8859_1);
            // The name stands in parentheses, and may itself contain blanks and parentheses.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return TICK.multipliedBy(
                    Long.parseLong(fields[CHILDREN_USER_FIELD]) + Long.parseLong(fields[CHILDREN_SYSTEM_FIELD]));
        } catch (IOException e) {
            // The process has just ended, or the system has no such file.
            return Duration.ZERO;
        }
    }
}
