package io.regent.lab.compare;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Says how far a list of tasks has come, and estimates the rest by the pace so far. Pure. */
record Progress(List<Task> tasks) {
    /** Counts as done at the usual pace, so that a slow first task does not multiply the estimate. */
    private static final double PRIOR_S = 120;

    /** From here on the estimate is in minutes, and below in tens of seconds. */
    private static final long MINUTES_FROM_S = 90;

    record Task(String name, long usualSeconds) {}

    /** The line for a task that begins now. */
    String line(int index, Duration elapsed) {
        double pace = (PRIOR_S + elapsed.toSeconds()) / (PRIOR_S + usualSeconds(0, index));
        double leftS = pace * usualSeconds(index, tasks.size());
        String left =
                leftS >= MINUTES_FROM_S ? Math.round(leftS / 60) + " min" : 10 * (long) Math.ceil(leftS / 10) + " s";
        return String.format(
                Locale.ROOT,
                "%3d of %d  %-18s %s",
                index + 1,
                tasks.size(),
                "about " + left + " left",
                tasks.get(index).name());
    }

    private long usualSeconds(int from, int to) {
        return tasks.subList(from, to).stream().mapToLong(Task::usualSeconds).sum();
    }
}
