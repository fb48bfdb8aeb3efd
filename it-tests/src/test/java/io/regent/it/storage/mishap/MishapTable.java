package io.regent.it.storage.mishap;

import static io.regent.it.storage.mishap.Content.BULKY;
import static io.regent.it.storage.mishap.Content.COMPACTED;
import static io.regent.it.storage.mishap.Content.FRAGMENTED;
import static io.regent.it.storage.mishap.Content.MERGED;
import static io.regent.it.storage.mishap.Content.OFFSETS;
import static io.regent.it.storage.mishap.Content.PLAIN;
import static io.regent.it.storage.mishap.Content.TRANSACTIONAL;
import static io.regent.it.storage.mishap.Content.TRIMMED;
import static io.regent.it.storage.mishap.Edit.APPEND_NEWLINE;
import static io.regent.it.storage.mishap.Edit.COPY_BACK;
import static io.regent.it.storage.mishap.Edit.COPY_BACK_DIRECTORY;
import static io.regent.it.storage.mishap.Edit.COPY_TWICE;
import static io.regent.it.storage.mishap.Edit.EMPTY;
import static io.regent.it.storage.mishap.Edit.FAIL_READS;
import static io.regent.it.storage.mishap.Edit.FLIP_BIT;
import static io.regent.it.storage.mishap.Edit.MOVE_DIRECTORY;
import static io.regent.it.storage.mishap.Edit.PUT_BACK;
import static io.regent.it.storage.mishap.Edit.REMOVE;
import static io.regent.it.storage.mishap.Edit.REMOVE_WITH_INDEXES;
import static io.regent.it.storage.mishap.Edit.RENAME;
import static io.regent.it.storage.mishap.Exemption.AWAITS_OPERATOR;
import static io.regent.it.storage.mishap.Exemption.FOLLOWER_AT_GAP;
import static io.regent.it.storage.mishap.Exemption.REMOVED_WHILE_OPEN;
import static io.regent.it.storage.mishap.Scene.ALL_STOP;
import static io.regent.it.storage.mishap.Scene.ALL_STOP_UNDER_QUOTA;
import static io.regent.it.storage.mishap.Scene.CONSUMERS_READ;
import static io.regent.it.storage.mishap.Scene.CONSUMERS_READ_WITH_TLS;
import static io.regent.it.storage.mishap.Scene.COORDINATOR_LOADS;
import static io.regent.it.storage.mishap.Scene.FOLLOWER_GETS_NEW_DISK;
import static io.regent.it.storage.mishap.Scene.FOLLOWER_STAYS_AWAY;
import static io.regent.it.storage.mishap.Scene.FOLLOWER_STOPS;
import static io.regent.it.storage.mishap.Scene.FOLLOWER_STOPS_UNDER_QUOTA;
import static io.regent.it.storage.mishap.Scene.NONE_STOPS;
import static io.regent.it.storage.mishap.Scene.ONLY_BROKER_STOPS;
import static io.regent.it.storage.mishap.Scene.SCAN_READS;
import static io.regent.it.storage.mishap.Segments.EVERY;
import static io.regent.it.storage.mishap.Segments.FORTY;
import static io.regent.it.storage.mishap.Segments.MIDDLE;
import static io.regent.it.storage.mishap.Segments.NEWEST;
import static io.regent.it.storage.mishap.Segments.OLDEST;
import static io.regent.it.storage.mishap.Segments.TWO_MIDDLE;
import static io.regent.it.storage.mishap.Segments.TWO_OLDEST;
import static io.regent.it.storage.mishap.Step.Replicas.ALL;
import static io.regent.it.storage.mishap.Step.Replicas.FOLLOWER;
import static io.regent.it.storage.mishap.Step.Replicas.LEADER_AND_FOLLOWER;

import java.util.List;

/**
 * The rows. Each has a number, its topic's content, the number of replicas, and the steps. A step changes the first
 * leader's files unless it names other replicas.
 */
final class MishapTable {
    static final List<Row> ROWS = List.of(
            ONLY_BROKER_STOPS.row(1, PLAIN, 1, REMOVE.of(OLDEST)),
            ONLY_BROKER_STOPS.row(2, PLAIN, 1, REMOVE.of(MIDDLE)),
            ONLY_BROKER_STOPS.row(3, PLAIN, 1, REMOVE_WITH_INDEXES.of(TWO_MIDDLE)),
            ONLY_BROKER_STOPS.row(4, FRAGMENTED, 1, REMOVE.of(FORTY)),
            ONLY_BROKER_STOPS.row(5, PLAIN, 1, EMPTY.of(MIDDLE)),
            ONLY_BROKER_STOPS.row(6, PLAIN, 1, RENAME.of(NEWEST)),
            ONLY_BROKER_STOPS.row(7, PLAIN, 1, APPEND_NEWLINE.of(MIDDLE)),
            ONLY_BROKER_STOPS.row(8, PLAIN, 1, COPY_BACK.of(MIDDLE)),
            ONLY_BROKER_STOPS.row(9, PLAIN, 1, COPY_BACK_DIRECTORY.step()),
            ONLY_BROKER_STOPS.row(10, PLAIN, 1, REMOVE.of(MIDDLE).atEarlierStop(), PUT_BACK.step()),
            ONLY_BROKER_STOPS
                    .row(11, PLAIN, 1, REMOVE.of(MIDDLE).whileRunning())
                    .except(REMOVED_WHILE_OPEN),
            ONLY_BROKER_STOPS.row(12, TRIMMED, 1, COPY_TWICE.step()),
            ONLY_BROKER_STOPS.row(13, MERGED, 1, COPY_TWICE.step()),
            ONLY_BROKER_STOPS.row(14, COMPACTED, 1, REMOVE.of(TWO_OLDEST)),
            ONLY_BROKER_STOPS.row(15, TRANSACTIONAL, 1, REMOVE.of(OLDEST)),
            ONLY_BROKER_STOPS.row(16, TRANSACTIONAL, 1, REMOVE.of(MIDDLE)),
            ONLY_BROKER_STOPS
                    .row(17, TRANSACTIONAL, 1, REMOVE_WITH_INDEXES.of(MIDDLE))
                    .except(AWAITS_OPERATOR),
            ONLY_BROKER_STOPS.row(18, OFFSETS, 1, REMOVE.of(MIDDLE)),
            ALL_STOP.row(19, PLAIN, 3, REMOVE.of(TWO_OLDEST)),
            ALL_STOP.row(20, PLAIN, 3, REMOVE.of(OLDEST).on(ALL)),
            ALL_STOP.row(21, PLAIN, 3, REMOVE.of(MIDDLE).on(ALL)),
            ALL_STOP.row(22, PLAIN, 3, EMPTY.of(MIDDLE).on(LEADER_AND_FOLLOWER)),
            ALL_STOP.row(23, PLAIN, 2, REMOVE.of(MIDDLE), REMOVE.of(OLDEST).on(FOLLOWER)),
            ALL_STOP.row(24, PLAIN, 3, REMOVE_WITH_INDEXES.of(OLDEST)),
            ALL_STOP.row(25, PLAIN, 3, MOVE_DIRECTORY.step()),
            ALL_STOP.row(26, COMPACTED, 3, REMOVE.of(MIDDLE)),
            ALL_STOP.row(27, COMPACTED, 3, REMOVE.of(OLDEST).on(ALL)),
            ALL_STOP.row(28, COMPACTED, 2, REMOVE.of(MIDDLE), REMOVE.of(OLDEST).on(FOLLOWER)),
            ALL_STOP.row(29, MERGED, 3, COPY_TWICE.step().on(ALL)),
            ALL_STOP.row(30, TRANSACTIONAL, 3, REMOVE.of(MIDDLE)),
            ALL_STOP.row(31, TRANSACTIONAL, 3, REMOVE.of(OLDEST).on(ALL)),
            ALL_STOP.row(32, OFFSETS, 3, REMOVE.of(OLDEST)),
            ALL_STOP.row(
                            33,
                            PLAIN,
                            2,
                            REMOVE.of(MIDDLE),
                            COPY_BACK_DIRECTORY.step().on(FOLLOWER))
                    .except(FOLLOWER_AT_GAP),
            ALL_STOP.row(63, PLAIN, 2, REMOVE_WITH_INDEXES.of(MIDDLE)),
            FOLLOWER_STOPS.row(34, PLAIN, 3, REMOVE.of(TWO_OLDEST).on(FOLLOWER)),
            FOLLOWER_STOPS.row(35, PLAIN, 3, REMOVE_WITH_INDEXES.of(MIDDLE).on(FOLLOWER)),
            FOLLOWER_STOPS.row(36, PLAIN, 3, COPY_BACK_DIRECTORY.step().on(FOLLOWER)),
            FOLLOWER_STOPS.row(37, PLAIN, 3, EMPTY.of(OLDEST).on(FOLLOWER)),
            FOLLOWER_STOPS.row(38, COMPACTED, 3, REMOVE.of(OLDEST).on(FOLLOWER)),
            FOLLOWER_STOPS.row(39, COMPACTED, 3, RENAME.of(MIDDLE).on(FOLLOWER)),
            FOLLOWER_STOPS.row(40, COMPACTED, 2, REMOVE.of(OLDEST).on(FOLLOWER), FLIP_BIT.of(MIDDLE)),
            FOLLOWER_STOPS.row(
                    41, TRANSACTIONAL, 3, REMOVE_WITH_INDEXES.of(MIDDLE).on(FOLLOWER)),
            FOLLOWER_STOPS.row(42, OFFSETS, 3, REMOVE.of(OLDEST).on(FOLLOWER)),
            FOLLOWER_STOPS.row(43, OFFSETS, 3, REMOVE.of(MIDDLE).on(FOLLOWER)),
            FOLLOWER_STOPS_UNDER_QUOTA.row(44, BULKY, 2, REMOVE.of(OLDEST).on(FOLLOWER)),
            FOLLOWER_STOPS_UNDER_QUOTA.row(45, COMPACTED, 2, REMOVE.of(OLDEST).on(FOLLOWER)),
            ALL_STOP_UNDER_QUOTA.row(46, BULKY, 2, REMOVE.of(MIDDLE)),
            FOLLOWER_GETS_NEW_DISK.row(47, PLAIN, 2, REMOVE.of(OLDEST)),
            FOLLOWER_GETS_NEW_DISK.row(48, PLAIN, 2, REMOVE.of(MIDDLE)),
            FOLLOWER_GETS_NEW_DISK.row(49, COMPACTED, 2, REMOVE.of(OLDEST)),
            FOLLOWER_GETS_NEW_DISK.row(50, TRANSACTIONAL, 2, REMOVE.of(OLDEST)),
            FOLLOWER_GETS_NEW_DISK.row(51, TRANSACTIONAL, 2, REMOVE.of(MIDDLE)),
            FOLLOWER_STAYS_AWAY.row(52, PLAIN, 2, REMOVE.of(MIDDLE)).except(AWAITS_OPERATOR),
            FOLLOWER_STAYS_AWAY.row(53, COMPACTED, 2, REMOVE.of(OLDEST)).except(AWAITS_OPERATOR),
            FOLLOWER_STAYS_AWAY.row(64, PLAIN, 2, FLIP_BIT.of(MIDDLE)).except(AWAITS_OPERATOR),
            NONE_STOPS.row(54, PLAIN, 1, REMOVE_WITH_INDEXES.of(OLDEST)),
            NONE_STOPS.row(55, PLAIN, 3, REMOVE.of(MIDDLE).on(ALL)),
            NONE_STOPS.row(56, PLAIN, 3, EMPTY.of(MIDDLE)),
            NONE_STOPS.row(57, PLAIN, 1, COPY_BACK.of(MIDDLE)).except(AWAITS_OPERATOR),
            SCAN_READS.row(58, PLAIN, 1, FAIL_READS.of(EVERY)),
            SCAN_READS.row(59, TRANSACTIONAL, 1, FAIL_READS.of(MIDDLE)),
            CONSUMERS_READ.row(60, PLAIN, 1, FAIL_READS.of(EVERY)),
            CONSUMERS_READ_WITH_TLS.row(61, PLAIN, 1, FAIL_READS.of(MIDDLE)),
            COORDINATOR_LOADS.row(62, OFFSETS, 1, FAIL_READS.of(MIDDLE)));

    private MishapTable() {}
}
