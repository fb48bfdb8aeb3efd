package io.regent.admin.output;

import com.google.common.base.Stopwatch;
import java.time.Duration;

/** Prints a progress line when it has changed, but not more often than a person reads. One thread. */
public final class ProgressLine {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Output output;
    private final Stopwatch sinceShown = Stopwatch.createUnstarted();
    private String shown = "";

    public ProgressLine(Output output) {
        this.output = output;
    }

    /** Whether the last line has been shown long enough. */
    public boolean isDue() {
        return !sinceShown.isRunning() || sinceShown.elapsed().compareTo(INTERVAL) >= 0;
    }

    public void update(String line) {
        if (isDue() && !line.equals(shown)) {
            output.progress(line);
            shown = line;
            sinceShown.reset().start();
        }
    }
}
