package io.regent.admin.logdirs;

import com.google.common.base.Stopwatch;
import io.regent.admin.common.Units;
import io.regent.admin.operations.Polling;
import io.regent.admin.output.Output;
import io.regent.admin.output.ProgressLine;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Follows started moves until none of them runs, and prints their progress. One thread, one use. */
public final class MoveWatch {
    /** Longer than the pauses of a throttled copy, whose rate is measured over 11 s. */
    private static final Duration STALL = Duration.ofSeconds(20);

    private final List<DiskMove> moves;
    private final Output output;
    private final ProgressLine progress;
    private final Stopwatch sinceAdvance = Stopwatch.createStarted();
    private long leastRemainingBytes = Long.MAX_VALUE;
    private boolean wasIdle;

    public MoveWatch(List<DiskMove> moves, Output output) {
        this.moves = moves;
        this.output = output;
        this.progress = new ProgressLine(output);
    }

    /**
     * Returns the last reading, in which each move is complete or abandoned.
     *
     * @throws CommandFailure if the broker stops responding
     */
    public LogDirs await(LogDirClient client, int broker) {
        return new Polling(output, ChronoUnit.FOREVER.getDuration()).until(() -> client.read(broker), this::hasEnded);
    }

    private boolean hasEnded(LogDirs now) {
        long complete = moves.stream().filter(now::isComplete).count();
        List<DiskMove> running = moves.stream()
                .filter(move -> now.named(move.to()).copies().containsKey(move.partition()))
                .flatMap(move -> now.move(move.partition(), move.to()).stream())
                .toList();
        // One reading can miss a copy at the moment when it replaces its log, so it takes two to give up.
        if (complete == moves.size() || (running.isEmpty() && wasIdle)) {
            return true;
        }
        wasIdle = running.isEmpty();
        long remainingBytes = running.stream().mapToLong(now::remainingBytes).sum();
        progress.update("Moved " + Units.number(complete) + " of " + Units.count(moves.size(), "replica") + "; "
                + Units.bytes(remainingBytes) + " left to copy.");
        if (remainingBytes < leastRemainingBytes) {
            leastRemainingBytes = remainingBytes;
            sinceAdvance.reset().start();
        } else if (sinceAdvance.elapsed().compareTo(STALL) > 0) {
            output.note("The copies are not catching up. Check the destination's free space, the broker's log, and its"
                    + " replica.alter.log.dirs.io.max.bytes.per.second.");
            sinceAdvance.reset();
        }
        return false;
    }
}
