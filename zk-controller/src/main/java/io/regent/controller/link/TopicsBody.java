package io.regent.controller.link;

import io.regent.controller.link.transport.Body;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * The body of a control request: the topics are encoded by {@link TopicSerializer}, everything around them by Kafka's
 * classes. Topics are encoded a few at a time, when the connection can take them: the first LeaderAndIsr to a broker
 * contains all its replicas, and there may be one in flight for every broker. Used by one thread.
 */
final class TopicsBody implements Iterable<ByteBuffer> {

    /** The approximate size of the parts in which topics are encoded. */
    private static final int PART_BYTES = 64 * 1024;

    /** An empty list. */
    private static final int EMPTY_LIST_BYTES = 1;

    /** The end of a request without content: the empty list of topics, another empty list, and no tags. */
    private static final int EMPTY_TAIL_BYTES = 2 * EMPTY_LIST_BYTES + 1;

    private final ByteBuffer head;
    private final TopicSerializer topics;
    private final ByteBuffer tail;

    private TopicsBody(ByteBuffer head, TopicSerializer topics, ByteBuffer tail) {
        this.head = head;
        this.topics = topics;
        this.tail = tail;
    }

    /**
     * The request.
     *
     * @param empty the request without topics and without the fields after them
     * @param rest the same with the fields after the topics
     */
    static Body of(ApiMessage empty, ApiMessage rest, TopicSerializer topics, short version) {
        TopicsBody body = new TopicsBody(head(empty, version), topics, afterHead(empty, rest, version));
        return new Body(ApiKeys.forId(empty.apiKey()), version, body.bytes(), body);
    }

    /** The bytes before the topics. */
    static ByteBuffer head(ApiMessage empty, short version) {
        ByteBuffer whole = MessageUtil.toByteBuffer(empty, version);
        return whole.limit(whole.limit() - EMPTY_TAIL_BYTES);
    }

    /** The bytes after the list of topics. */
    private static ByteBuffer afterHead(ApiMessage empty, ApiMessage rest, short version) {
        return MessageUtil.toByteBuffer(rest, version)
                .position(head(empty, version).limit() + EMPTY_LIST_BYTES)
                .slice();
    }

    /** All bytes after {@link #head}. */
    static ByteBuffer tail(ApiMessage empty, ApiMessage rest, TopicSerializer topics, short version) {
        TopicsBody body = new TopicsBody(ByteBuffer.allocate(0), topics, afterHead(empty, rest, version));
        ByteBuffer whole = ByteBuffer.allocate(body.bytes());
        body.writeCount(whole);
        for (int topic = 0; topic < topics.size(); topic++) {
            topics.write(topic, whole);
        }
        return whole.put(body.tail.duplicate()).flip();
    }

    private int bytes() {
        return head.remaining()
                + ByteUtils.sizeOfUnsignedVarint(topics.size() + 1)
                + topics.totalBytes()
                + tail.remaining();
    }

    private void writeCount(ByteBuffer to) {
        ByteUtils.writeUnsignedVarint(topics.size() + 1, to);
    }

    @Override
    public Iterator<ByteBuffer> iterator() {
        return new Parts();
    }

    private final class Parts implements Iterator<ByteBuffer> {
        private boolean begun;
        private boolean ended;
        private int next;

        @Override
        public boolean hasNext() {
            return !ended;
        }

        @Override
        public ByteBuffer next() {
            if (ended) {
                throw new NoSuchElementException();
            }
            if (!begun) {
                begun = true;
                return begin();
            }
            if (next < topics.size()) {
                return someTopics();
            }
            ended = true;
            return tail.duplicate();
        }

        private ByteBuffer begin() {
            ByteBuffer part = ByteBuffer.allocate(head.remaining() + ByteUtils.sizeOfUnsignedVarint(topics.size() + 1));
            part.put(head.duplicate());
            writeCount(part);
            return part.flip();
        }

        private ByteBuffer someTopics() {
            int bytes = 0;
            int end = next;
            while (end < topics.size() && bytes < PART_BYTES) {
                bytes += topics.bytes(end++);
            }
            ByteBuffer part = ByteBuffer.allocate(bytes);
            for (; next < end; next++) {
                topics.write(next, part);
            }
            return part.flip();
        }
    }
}
