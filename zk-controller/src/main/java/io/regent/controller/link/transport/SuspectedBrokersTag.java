package io.regent.controller.link.transport;

import io.regent.metadata.RegentTag;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.LeaderAndIsrRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * How the controller tells leaders which brokers it suspects: a tagged field of LeaderAndIsr. A leader must know that
 * before it commits a record without those brokers, and may suspect them only later, or never.
 */
public final class SuspectedBrokersTag {
    private SuspectedBrokersTag() {}

    /** Adds the field, unless no broker is suspected. */
    public static LeaderAndIsrRequestData addTo(LeaderAndIsrRequestData request, Set<Integer> suspected) {
        if (!suspected.isEmpty()) {
            ByteBuffer data = ByteBuffer.allocate(suspected.size() * Integer.BYTES);
            suspected.stream().sorted().forEach(data::putInt);
            request.unknownTaggedFields().add(new RawTaggedField(RegentTag.SUSPECTED_BROKERS.number(), data.array()));
        }
        return request;
    }

    public static Set<Integer> in(LeaderAndIsrRequestData request) {
        Set<Integer> suspected = new TreeSet<>();
        TagLookup.find(request, RegentTag.SUSPECTED_BROKERS)
                .map(ByteBuffer::wrap)
                .ifPresent(data -> {
                    while (data.remaining() >= Integer.BYTES) {
                        suspected.add(data.getInt());
                    }
                });
        return suspected;
    }
}
