package io.regent.broker.group.records;

import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import io.regent.kafka4.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import io.regent.kafka4.coordinator.group.classic.ClassicGroup;
import java.util.Set;

/**
 * Estimates the heap that the state machine keeps for classic groups and for offsets. A test compares the estimates
 * with the measured heap. Stateless.
 */
public final class ClassicHeap {
    public static final long OFFSET_BYTES = 150;
    public static final long GROUP_BYTES = 600;

    /** The maps for the offsets of one topic in one group. */
    private static final long TOPIC_BYTES = 300;

    private static final long MEMBER_BYTES = 800;

    /** A member that has got its id, and has not joined with it yet. */
    private static final long PENDING_MEMBER_BYTES = 600;

    /** A protocol or a subscribed topic. */
    private static final long ELEMENT_BYTES = 120;

    private ClassicHeap() {}

    public static long ofEmptyGroup(String id) {
        return GROUP_BYTES + 2L * id.length();
    }

    public static long ofMembers(ClassicGroup group) {
        long bytes = (PENDING_MEMBER_BYTES + group.groupId().length()) * group.numPendingJoinMembers()
                + ELEMENT_BYTES * group.subscribedTopics().map(Set::size).orElse(0);
        for (var member : group.allMembers()) {
            bytes += ofMember(member.memberId(), member.supportedProtocols()) + member.assignment().length;
        }
        return bytes;
    }

    /** The id counts three times, because it contains the client's id and is part of the name of a timeout. */
    public static long ofMember(String id, JoinGroupRequestProtocolCollection protocols) {
        long bytes = MEMBER_BYTES + 3L * id.length();
        for (var protocol : protocols) {
            bytes += ELEMENT_BYTES + protocol.name().length() + protocol.metadata().length;
        }
        return bytes;
    }

    public static long ofOffsets(OffsetFetchResponseGroup offsets) {
        long bytes = 0;
        for (var topic : offsets.topics()) {
            bytes += TOPIC_BYTES + topic.name().length();
            for (var offset : topic.partitions()) {
                bytes += OFFSET_BYTES + offset.metadata().length();
            }
        }
        return bytes;
    }
}
