package io.regent.broker.log.power;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Runs a {@link Workload} on a {@link ForgetfulDisk}. It cuts the power before each flush and after each step, starts a
 * second broker on what is left, and checks its log.
 */
final class Simulation implements FileCalls.Listener, AutoCloseable {
    private final long seed;
    private final Path root;
    private final int blockBytes;
    private final Path scratch;
    private final Predicate<String> ignoresFlush;
    private final Random random;
    private final Workload workload;
    private final List<String> trace = new ArrayList<>();
    private final List<DiskImage> imagesInStep = new ArrayList<>();
    private ForgetfulDisk disk;
    private Random cuts;
    private List<Cut> lastCuts = List.of();

    /** A state of the disk, and what its log must be. */
    record Cut(DiskImage image, Promise promise) {}

    /** @param ignoresFlush is given the name of each flushed file, on the thread that flushes it */
    Simulation(long seed, Path root, int blockBytes, Path scratch, Predicate<String> ignoresFlush) throws IOException {
        this.seed = seed;
        this.root = root;
        this.blockBytes = blockBytes;
        this.scratch = scratch;
        this.ignoresFlush = ignoresFlush;
        // Consecutive seeds would begin with nearly the same numbers.
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.workload = new Workload(root, new Random(random.nextLong()));
        new DiskImage(Set.of(Path.of("a"), Path.of("b")), Map.of()).writeTo(root);
        this.disk = new ForgetfulDisk(root, blockBytes);
    }

    Workload.Step nextStep() {
        return workload.nextStep();
    }

    /** Returns the cuts within the step, and lastly one after it. */
    List<Cut> take(Workload.Step step) throws IOException {
        trace.add(step.name());
        cuts = new Random(random.nextLong());
        if (step == Workload.Step.POWER_CUT) {
            continueFrom(lastCuts.isEmpty() ? cut() : lastCuts.get(cuts.nextInt(lastCuts.size())));
            return List.of();
        }
        imagesInStep.clear();
        Promise before = workload.promise();
        try {
            FileCalls.during(() -> workload.take(step), this);
        } catch (RuntimeException e) {
            throw new IllegalStateException("Seed " + seed + " failed in " + trace, e);
        }
        disk.observe();
        Promise within = before.until(workload.promise());
        List<Cut> all = new ArrayList<>();
        imagesInStep.forEach(image -> all.add(new Cut(image, within)));
        all.add(cut());
        lastCuts = all;
        return List.copyOf(all);
    }

    Cut cut() {
        return new Cut(disk.cut(cuts), workload.promise());
    }

    private void continueFrom(Cut cut) throws IOException {
        workload.losePower(cut.promise());
        disk.close();
        cut.image().writeTo(root);
        disk = new ForgetfulDisk(root, blockBytes);
    }

    void check(Cut cut) {
        try {
            List<String> resumed = openAndCheck(cut.image(), cut.promise());
            DiskImage withoutPoints = cut.image().without(HiddenResumePoint.FILE);
            if (withoutPoints.files().size() < cut.image().files().size()) {
                assertThat(resumed)
                        .as("resumed and full recovery")
                        .isEqualTo(openAndCheck(withoutPoints, cut.promise()));
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Seed %d: %s%nafter %s%nwith %s%non %s"
                            .formatted(seed, e, trace, workload.topicConfig, cut.image()),
                    e);
        }
    }

    private List<String> openAndCheck(DiskImage image, Promise promise) throws IOException {
        image.writeTo(scratch);
        Broker broker = new Broker(scratch, workload.topicConfig);
        try {
            assertThat(broker.manager.liveLogDirs())
                    .as("the online directories")
                    .hasSize(2);
            LogCheck check = new LogCheck(broker.log(), promise);
            check.run();
            assertThat(broker.warnings)
                    .as("repairs of indexes that Kafka would have trusted")
                    .noneMatch(warning -> warning.contains("is corrupt; rebuilding"));
            return check.answers();
        } finally {
            broker.kill();
        }
    }

    ForgetfulDisk disk() {
        return disk;
    }

    @Override
    public synchronized void changed() throws IOException {
        disk.observe();
    }

    @Override
    public synchronized void flushed(Object key) throws IOException {
        disk.observe();
        if (disk.nameOf(key).filter(ignoresFlush.negate()).isPresent()) {
            imagesInStep.add(disk.cut(cuts));
            disk.flush(key);
        }
    }

    @Override
    public void close() throws IOException {
        workload.kill();
        disk.close();
    }
}
