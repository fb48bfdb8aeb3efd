package io.regent.broker.log.disk;

/** How far a disk's free space has fallen. Each level also stops what the earlier ones stop. */
public enum SpaceLevel {
    AMPLE,
    /** Moves to this disk pause, before they would stop its producers. */
    TIGHT,
    /**
     * The reserve is reached, and producers are refused. Followers continue, so that the ISRs of disks that fill
     * together stay whole.
     */
    SHORT,
    /**
     * Half of the reserve is used. Followers that their ISR can spare copy only internal topics and transaction
     * markers.
     */
    LOW,
    /** Nothing is appended. What is left serves the checkpoints of deletions. */
    FULL;

    private static final long MAX_FLOOR_BYTES = 1 << 20;

    public boolean reaches(SpaceLevel other) {
        return compareTo(other) >= 0;
    }

    /**
     * Returns the level after a reading. A shortage ends only a quarter above the reserve, so that roles do not move
     * back and forth.
     */
    SpaceLevel next(long freeBytes, long reserveBytes) {
        if (freeBytes < floorBytes(reserveBytes)) {
            return FULL;
        }
        if (freeBytes < reserveBytes / 2) {
            return LOW;
        }
        long spareBytes = freeBytes - reserveBytes;
        if (spareBytes < (reaches(SHORT) ? reserveBytes / 4 : 0)) {
            return SHORT;
        }
        return spareBytes < reserveBytes / 2 ? TIGHT : AMPLE;
    }

    /** Returns the free space below which a disk is {@link #FULL}. */
    static long floorBytes(long reserveBytes) {
        return Math.min(reserveBytes / 16, MAX_FLOOR_BYTES);
    }
}
