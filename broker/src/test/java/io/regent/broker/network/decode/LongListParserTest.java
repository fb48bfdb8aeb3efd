package io.regent.broker.network.decode;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.protocol.ErrorResponses;
import io.regent.broker.protocol.KeyedLists;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class LongListParserTest {
    private static final int MANY_ENTRIES = 1_000;

    private int last;

    @Test
    void everyVersionOfEveryRequestWithNamedListsIsParsedAsKafkaParsesIt() {
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            for (short version : NamedLists.of(key).isEmpty() ? List.<Short>of() : key.allVersions()) {
                for (int length : List.of(0, 3)) {
                    ByteBuffer body = example(key, version, length);

                    assertThat(parse(key, version, body.duplicate()).data())
                            .as("%s %d", key, version)
                            .isEqualTo(AbstractRequest.parseRequest(key, version, body)
                                    .request
                                    .data());
                }
            }
        }
    }

    /** Kafka's parser needs minutes for this number of these names. */
    @Test
    void numberedNamesAreParsedWhateverTheirCount() {
        List<CreatableTopic> topics = IntStream.range(0, 153_920)
                .mapToObj(i -> new CreatableTopic()
                        .setName("topic-" + Integer.toString(1_000_000 + i).substring(1)))
                .toList();
        var request = new CreateTopicsRequestData().setTopics(KeyedLists.of(CreatableTopicCollection::new, topics));

        var parsed = parse(ApiKeys.CREATE_TOPICS, (short) 7, MessageUtil.toByteBuffer(request, (short) 7));

        assertThat(List.copyOf(((CreateTopicsRequestData) parsed.data()).topics()))
                .isEqualTo(topics);
    }

    @Test
    void errorResponsesHaveTheBytesOfKafkas() {
        RuntimeException cause = Errors.NOT_CONTROLLER.exception();
        for (ApiKeys key : List.of(ApiKeys.METADATA, ApiKeys.DELETE_TOPICS, ApiKeys.ADD_PARTITIONS_TO_TXN)) {
            for (short version : key.allVersions()) {
                AbstractRequest request = AbstractRequest.parseRequest(key, version, example(key, version, 3)).request;

                assertThat(MessageUtil.toByteBuffer(
                                ErrorResponses.of(request, cause).data(), version))
                        .as("%s %d", key, version)
                        .isEqualTo(MessageUtil.toByteBuffer(
                                request.getErrorResponse(cause).data(), version));
            }
        }
    }

    private static AbstractRequest parse(ApiKeys key, short version, ByteBuffer body) {
        RequestContext context = new RequestContext(
                new RequestHeader(key, version, "app", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                ListenerName.normalised("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        return LongListParser.parse(context, body, MANY_ENTRIES);
    }

    private ByteBuffer example(ApiKeys key, short version, int length) {
        Struct filled = (Struct) example(key.messageType.requestSchemas()[version], length);
        ByteBuffer body = ByteBuffer.allocate(filled.sizeOf());
        filled.writeTo(body);
        return body.flip();
    }

    /** A value in which all lists have this length, and all numbers and strings differ. */
    private Object example(Type type, int length) {
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) {
                struct.set(field, example(field.def.type, length));
            }
            return struct;
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        }
        if (type.isArray()) {
            return IntStream.range(0, length)
                    .mapToObj(_ -> example(type.arrayElementType().orElseThrow(), length))
                    .toArray();
        }
        last++;
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> true;
            case "INT8" -> (byte) last;
            case "INT16" -> (short) last;
            case "INT32" -> last;
            case "INT64" -> (long) last;
            case "UUID" -> new Uuid(1, last);
            case "BYTES" -> ByteBuffer.wrap(new byte[] {(byte) last});
            case "RECORDS" -> MemoryRecords.EMPTY;
            default -> "name-" + last;
        };
    }
}
