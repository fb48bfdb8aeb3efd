package io.regent.broker.protocol;

import java.util.Collection;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;

/**
 * Fills those lists of Kafka's messages that are hash tables, in linear time. Stateless.
 *
 * <p>Such a table probes linearly. To grow, it removes its elements one by one, and each removal moves all elements in
 * the slots that follow. So it takes quadratic time to grow if the keys are consecutive numbers, and cubic time if they
 * are equal. {@code duplicate()} always makes a table grow. There are two remedies:
 *
 * <ul>
 *   <li>A table gets its final size at once. That suffices for names, whose collisions are limited in each request.
 *   <li>A result whose key is a partition, or may be missing or repeated, is hashed by its identity. It cannot be found
 *       by its key until the response has been sent and parsed.
 * </ul>
 */
public final class KeyedLists {

    private KeyedLists() {}

    /** A table with these elements, which must belong to no other table. */
    public static <E, C extends Collection<E>> C of(IntFunction<C> withRoomFor, Collection<E> elements) {
        C table = withRoomFor.apply(roomFor(elements.size()));
        table.addAll(elements);
        return table;
    }

    /**
     * The argument for the constructor of a table that must take this many elements without growing. The table then has
     * twice as many slots, plus one. Numbered names spread well over tables of these sizes, unlike over some others.
     */
    public static int roomFor(int elements) {
        return 3 * Integer.highestOneBit(2 * ((elements + 1) / 3) + 1) - 1;
    }

    public static MetadataResponseTopic refusedTopic() {
        return new MetadataResponseTopic() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeletableTopicResult deletedTopic() {
        return new DeletableTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeleteRecordsPartitionResult deletedRecords() {
        return new DeleteRecordsPartitionResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static AddPartitionsToTxnPartitionResult addedPartition() {
        return new AddPartitionsToTxnPartitionResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    static OffsetDeleteResponsePartition deletedOffset() {
        return new OffsetDeleteResponsePartition() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }
}
