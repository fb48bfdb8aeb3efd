package io.regent.broker.group;

import io.regent.broker.group.convert.Relocated;
import io.regent.kafka4.common.message.JoinGroupRequestData;
import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.GroupMetadataManager;
import io.regent.kafka4.coordinator.group.classic.ClassicGroup;
import io.regent.kafka4.coordinator.group.classic.ClassicGroupMember;
import io.regent.kafka4.coordinator.group.classic.ClassicGroupState;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Rebalances a classic group when a static member restarts with other topics. The bundled state machine would return
 * the member's old assignment, so that nobody reads an added topic (KAFKA-12759).
 *
 * <p>Only the sets of topics are compared, because the rest of a subscription, such as its user data and owned
 * partitions, changes with an ordinary restart. A subscription that cannot be parsed starts no rebalance.
 */
final class StaticMembers {
    private StaticMembers() {}

    /**
     * Must be called in the event of a join, before the state machine gets it. The new topics are then stored only
     * together with their assignment, so a coordinator that takes over during the rebalance sees the change too.
     */
    static void rebalanceIfTopicsChange(
            GroupCoordinatorShard shard, RequestContext context, JoinGroupRequestData join) {
        if (join.groupInstanceId() == null || !join.memberId().isEmpty()) {
            return;
        }
        GroupMetadataManager groups = ShardInternals.groupsOf(shard);
        if (groups.maybeGroup(join.groupId(), GroupPartition.LATEST) instanceof ClassicGroup group
                && replacesStableConsumer(join, group)
                && changesTopics(join, group)) {
            // The state machine does rebalance for a running member, so the replaced one subscribes first. That writes
            // no records, since the group keeps its members. The real join then fences the replaced member.
            JoinGroupRequestData resubscription = join.duplicate()
                    .setMemberId(group.staticMemberId(join.groupInstanceId()))
                    .setReason("the static member has restarted with other topics");
            shard.classicGroupJoin(Relocated.context(context), resubscription, new CompletableFuture<>(), true);
        }
    }

    private static boolean replacesStableConsumer(JoinGroupRequestData join, ClassicGroup group) {
        return group.isInState(ClassicGroupState.STABLE)
                && group.hasStaticMember(join.groupInstanceId())
                && join.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)
                && group.supportsProtocols(join.protocolType(), join.protocols());
    }

    private static boolean changesTopics(JoinGroupRequestData join, ClassicGroup group) {
        ClassicGroupMember replaced = group.member(group.staticMemberId(join.groupInstanceId()));
        Optional<Set<String>> before = topics(replaced.supportedProtocols(), group);
        Optional<Set<String>> after = topics(join.protocols(), group);
        return before.isPresent() && after.isPresent() && !before.equals(after);
    }

    /** Reads the subscription for the group's selected protocol, since the log stores no other. */
    private static Optional<Set<String>> topics(JoinGroupRequestProtocolCollection protocols, ClassicGroup group) {
        return group.protocolName().map(protocols::find).flatMap(selected -> parseTopics(selected.metadata()));
    }

    private static Optional<Set<String>> parseTopics(byte[] subscription) {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(subscription);
            ConsumerProtocol.deserializeVersion(buffer);
            // Every version begins with the fields of version 0, and a client may omit the later fields.
            return Optional.of(new HashSet<>(
                    ConsumerProtocol.deserializeSubscription(buffer, (short) 0).topics()));
        } catch (RuntimeException unparsable) {
            // The parser reports a wrong length with a plain RuntimeException.
            return Optional.empty();
        }
    }
}
