package io.regent.it.random;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.it.fixtures.PeerProcess;
import io.regent.it.random.Placement.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Gives each log directory a file system of its own, which can be filled and enlarged. One thread. */
final class SmallDisks implements AutoCloseable {
    private static final long BYTES = 64 << 20;

    /**
     * A broker reserves a tenth of a disk. Its followers copy with the first of these shares free, and stop with the
     * second.
     */
    private static final List<Integer> FREE_PERCENT = List.of(8, 3);

    private final Path directory;
    private final Dice dice;
    private final List<Disk> mounted = new ArrayList<>();

    SmallDisks(Path directory, long seed) {
        this.directory = directory;
        this.dice = new Dice(seed, "disks");
    }

    void mount() throws IOException, InterruptedException {
        for (Disk disk : Disk.ALL) {
            String path = Files.createDirectory(pathOf(disk)).toString();
            assumeTrue(
                    run("mount", "-t", "tmpfs", "-o", "size=" + BYTES, "tmpfs", path)
                                    .exitCode()
                            == 0,
                    "Mounting a tmpfs needs Linux and root");
            mounted.add(disk);
        }
    }

    Path pathOf(Disk disk) {
        return directory.resolve(disk.toString());
    }

    Path logOf(Placement partition, Disk disk) {
        return pathOf(disk).resolve(partition.id().toString());
    }

    boolean hasRecords(Placement partition, Disk disk) throws IOException {
        try (Stream<Path> files = Files.list(logOf(partition, disk))) {
            return files.anyMatch(
                    file -> file.toString().endsWith(".log") && file.toFile().length() > 0);
        }
    }

    /** Returns how many percent of the disk are left. */
    int fill(Disk disk) throws IOException, InterruptedException {
        Path filler = pathOf(disk).resolve("filler");
        Files.deleteIfExists(filler);
        resize(disk, BYTES);
        int percent = dice.pick(FREE_PERCENT);
        long bytes = pathOf(disk).toFile().getUsableSpace() - BYTES * percent / 100;
        run("fallocate", "--length", Long.toString(bytes), filler.toString()).succeeded();
        return percent;
    }

    void enlarge(Disk disk) throws IOException, InterruptedException {
        resize(disk, 2 * BYTES);
    }

    private void resize(Disk disk, long bytes) throws IOException, InterruptedException {
        run("mount", "-o", "remount,size=" + bytes, pathOf(disk).toString()).succeeded();
    }

    private static PeerProcess.Result run(String... command) throws IOException, InterruptedException {
        return PeerProcess.run(List.of(command), "");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Disk disk : mounted) {
            run("umount", "--lazy", pathOf(disk).toString());
        }
    }
}
