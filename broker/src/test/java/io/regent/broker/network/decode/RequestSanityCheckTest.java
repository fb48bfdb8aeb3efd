package io.regent.broker.network.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.ImplicitLinkedHashCollection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestSanityCheckTest {
    private static final long HEAP_BYTES = 256L << 20;

    private static int check(ApiKeys key, int version, ByteBuffer body) {
        return RequestSanityCheck.checkBody(new RequestHeader(key, (short) version, "app", 1), false, body, HEAP_BYTES);
    }

    @Test
    void everyVersionOfEveryRequestIsReadAsTheParserReadsIt() {
        int padding = 5_000;
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            for (short version : key.allVersions()) {
                AtomicInteger sixteenths = new AtomicInteger();
                Struct filled = (Struct) example(key.messageType.requestSchemas()[version], "", sixteenths);
                ByteBuffer body = ByteBuffer.allocate(filled.sizeOf() + padding);
                filled.writeTo(body);

                assertThat(check(key, version, body.rewind()))
                        .as("%s %d", key, version)
                        .isEqualTo(Math.ceilDiv(sixteenths.get(), 16) + padding);
                key.messageType.newRequest().read(new ByteBufferAccessor(body), version);
                assertThat(body.remaining()).as("%s %d", key, version).isEqualTo(padding);
            }
        }
    }

    /** Lists get one entry, everything else the value that bytes of 1 or 0 stand for. */
    private static Object example(Type type, String name, AtomicInteger sixteenths) {
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) {
                struct.set(field, example(field.def.type, field.def.name, sixteenths));
            }
            return struct;
        }
        if (type.isArray()) {
            sixteenths.addAndGet(
                    switch (name) {
                        case "replicas", "broker_ids" -> 1;
                        case "configs", "configuration_keys", "ops" -> 4;
                        default -> 16;
                    });
            return new Object[] {example(type.arrayElementType().orElseThrow(), name, sixteenths)};
        }
        return type.read(ByteBuffer.allocate(16).put(0, (byte) (type.toString().startsWith("COMPACT") ? 1 : 0)));
    }

    private static ByteBuffer produce(int topics, IntFunction<String> name) {
        ByteBuffer body = ByteBuffer.allocate(100 + topics * 50)
                .putShort((short) -1)
                .putShort((short) 1)
                .putInt(0)
                .putInt(topics);
        for (int i = 0; i < topics; i++) {
            Type.STRING.write(body, name.apply(i));
            body.putInt(1).putInt(0).putInt(-1);
        }
        return body.flip();
    }

    @Test
    void partitionsWithoutRecordsDoNotEndTheCheck() {
        assertThat(check(ApiKeys.PRODUCE, 3, produce(300, i -> "topic-" + i))).isEqualTo(600);
        assertThatThrownBy(() -> check(ApiKeys.PRODUCE, 3, produce(300, i -> "topic")))
                .hasMessageContaining("repeat a name");
    }

    @Test
    void aBodyThatIsCutShortNeverReachesTheParser() {
        assertThatThrownBy(() ->
                        check(ApiKeys.PRODUCE, 3, produce(3_000, i -> "t" + i).limit(2_000)))
                .hasMessageContaining("ends before");
    }

    @Test
    void moreEntriesThanAnyClientSendsAreRefused() {
        int topics = 600_001;
        assertThatThrownBy(() ->
                        check(ApiKeys.METADATA, 1, ByteBuffer.allocate(5_000).putInt(0, topics)))
                .hasMessageContaining("entries");
        assertThatThrownBy(() -> check(ApiKeys.PRODUCE, 3, produce(60_000, i -> "t" + i)))
                .hasMessageContaining("100000 entries");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 16})
    void numberedNamesPass(int radix) {
        for (int names = 300; names < 300_000; names += names / 2) {
            int[] hashes = IntStream.range(0, names)
                    .map(i -> ("topic-" + Integer.toString(i, radix)).hashCode())
                    .toArray();
            assertThatCode(() -> NamedLists.check("topics", hashes)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({"topic-%d, 29806", "topic-%d, 59582", "topic-%06d, 14895", "topic-%06d, 153920"})
    void numberedNamesPassAlsoWhereTheTableSuitsThemWorst(String pattern, int names) {
        int[] hashes = IntStream.range(0, names)
                .map(i -> pattern.formatted(i).hashCode())
                .toArray();

        assertThatCode(() -> NamedLists.check("topics", hashes)).doesNotThrowAnyException();
    }

    @Test
    void namesThatCrowdTheParsersTableAreRefused() {
        int[] hashes = IntStream.range(0, 20_000).map(i -> i / 100).toArray();
        assertThatThrownBy(() -> NamedLists.check("topics", hashes)).hasMessageContaining("hash collisions");
    }

    @Test
    void aLargeTaggedFieldInAHeaderIsRefused() {
        RequestHeaderData header =
                new RequestHeaderData().setRequestApiKey(ApiKeys.METADATA.id).setRequestApiVersion((short) 12);
        header.unknownTaggedFields().add(new RawTaggedField(0, new byte[2_000]));
        assertThatThrownBy(() -> RequestSanityCheck.checkHeader(MessageUtil.toByteBuffer(header, (short) 2)))
                .hasMessageContaining("bytes of tagged fields");
    }

    @Test
    void theNamedListsAreThoseThatTheParserIndexes() {
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            Class<?> request = key.messageType.newRequest().getClass();
            Map<String, Integer> indexed = new HashMap<>();
            Stream.concat(Stream.of(request), Stream.of(request.getClasses()))
                    .flatMap(structure -> Stream.of(structure.getDeclaredFields()))
                    .filter(field -> ImplicitLinkedHashCollection.class.isAssignableFrom(field.getType()))
                    .forEach(list -> indexed.put(
                            list.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT),
                            keyFields(list.getType())));

            assertThat(NamedLists.of(key)).as("%s", key).isEqualTo(indexed);
        }
    }

    private static int keyFields(Class<?> collection) {
        return Stream.of(collection.getDeclaredMethods())
                .filter(method -> method.getName().equals("find"))
                .findFirst()
                .orElseThrow()
                .getParameterCount();
    }

    @Test
    void aTopicGrowsByManyPartitionsWithTheSameReplicas() {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsTopic()
                        .setName("topic")
                        .setAssignments(
                                Collections.nCopies(201, new CreatePartitionsAssignment().setBrokerIds(List.of(1)))));

        assertThatCode(() -> check(ApiKeys.CREATE_PARTITIONS, 3, MessageUtil.toByteBuffer(request, (short) 3)))
                .doesNotThrowAnyException();
    }

    @Test
    void moreBrokerIdsThanTheHeapHoldsAreRefused() {
        // One topic without a name, one assignment, and the length of its list of brokers.
        ByteBuffer body = ByteBuffer.allocate(5_000)
                .putInt(1)
                .putShort((short) 0)
                .putInt(1)
                .putInt(1)
                .putInt(10_000_000);

        assertThatThrownBy(() -> check(ApiKeys.CREATE_PARTITIONS, 0, body.rewind()))
                .hasMessageContaining("600000 entries");
    }
}
