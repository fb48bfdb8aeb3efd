package io.regent.metadata;

/**
 * The values of {@code inter.broker.protocol.version} at which a controller starts to write something new, in ascending
 * order.
 */
public enum ProtocolLevel {
    /** The oldest that Regent controls. */
    V2_4(2, 4),
    /** {@code /feature} is enabled (KIP-584). */
    V2_7(2, 7),
    /** Topics have ids (KIP-516). */
    V2_8(2, 8),
    /** A partition's state says whether its leader has to recover (KIP-704). */
    V3_2(3, 2),
    /** {@code /feature} has its second format. */
    V3_3(3, 3);

    public static final ProtocolLevel NEWEST = V3_3;

    private final int major;
    private final int minor;

    ProtocolLevel(int major, int minor) {
        this.major = major;
        this.minor = minor;
    }

    /** The highest level that this version includes; {@link #V2_4} for older versions too. */
    public static ProtocolLevel of(int major, int minor) {
        ProtocolLevel included = V2_4;
        for (ProtocolLevel level : values()) {
            if (major > level.major || (major == level.major && minor >= level.minor)) {
                included = level;
            }
        }
        return included;
    }

    public boolean hasTopicIds() {
        return compareTo(V2_8) >= 0;
    }

    /** Whether the version may be below 3.0, from which on brokers write only records with leader epochs. */
    public boolean mayHaveOldRecords() {
        return compareTo(V2_8) <= 0;
    }

    public boolean hasLeaderRecovery() {
        return compareTo(V3_2) >= 0;
    }

    /** What {@code /feature} holds where no feature is finalized. */
    public FinalizedFeatures features() {
        int format = compareTo(V3_3) >= 0 ? FinalizedFeatures.CURRENT_FORMAT : FinalizedFeatures.FIRST_FORMAT;
        return FinalizedFeatures.none(format, compareTo(V2_7) >= 0);
    }

    public ProtocolLevel atMost(ProtocolLevel limit) {
        return compareTo(limit) <= 0 ? this : limit;
    }

    public ProtocolLevel atLeast(ProtocolLevel limit) {
        return compareTo(limit) >= 0 ? this : limit;
    }
}
