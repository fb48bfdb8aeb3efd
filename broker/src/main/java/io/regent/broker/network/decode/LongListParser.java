package io.regent.broker.network.decode;

import com.google.common.base.CaseFormat;
import io.regent.broker.protocol.KeyedLists;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * Parses a request whose {@link NamedLists} may be long. Kafka's parser makes the table of each such list one element
 * too small, and so takes minutes for some ordinary requests: see {@link KeyedLists}.
 *
 * <p>Kafka's classes still parse every field. They get each structure with its named lists emptied, and this class
 * fills these lists through their setters. Only the request itself and the elements of named lists have named lists.
 */
public final class LongListParser {
    private final ApiKeys key;
    private final short version;
    private final ByteBuffer in;

    /** A structure's bytes without its named lists, and these lists by their setters. */
    private record Split(ByteBuffer rest, Map<Method, Object> lists) {
        void addListsTo(Object message) throws ReflectiveOperationException {
            for (Map.Entry<Method, Object> list : lists.entrySet()) {
                list.getKey().invoke(message, list.getValue());
            }
        }
    }

    private LongListParser(ApiKeys key, short version, ByteBuffer in) {
        this.key = key;
        this.version = version;
        this.in = in;
    }

    /** @param entries as {@link RequestSanityCheck#checkBody} has counted them */
    public static AbstractRequest parse(RequestContext context, ByteBuffer body, int entries) {
        ApiKeys key = context.header.apiKey();
        if (entries <= NamedLists.MAX_REPEATS || NamedLists.of(key).isEmpty()) {
            return context.parseRequest(body).request;
        }
        try {
            short version = context.apiVersion();
            Split split = new LongListParser(key, version, body)
                    .split(
                            key.messageType.requestSchemas()[version],
                            key.messageType.newRequest().getClass());
            AbstractRequest request = context.parseRequest(split.rest()).request;
            split.addListsTo(request.data());
            return request;
        } catch (ReflectiveOperationException e) {
            throw new InvalidRequestException("its lists cannot be read", e.getCause() == null ? e : e.getCause());
        }
    }

    private Split split(Schema schema, Class<?> message) throws ReflectiveOperationException {
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        Map<Method, Object> lists = new HashMap<>();
        for (BoundField field : schema.fields()) {
            Type type = field.def.type;
            boolean isCompact = type instanceof CompactArrayOf;
            int start = in.position();
            int length = !isNamed(field) ? 0 : isCompact ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
            if (length > 0) {
                Method setter = setterOf(field, message);
                lists.put(setter, list(setter.getParameterTypes()[0], length, type));
                rest.writeBytes(isCompact ? new byte[] {1} : new byte[Integer.BYTES]);
            } else {
                var _ = type.read(in.position(start));
                byte[] bytes = new byte[in.position() - start];
                in.get(start, bytes);
                rest.writeBytes(bytes);
            }
        }
        return new Split(ByteBuffer.wrap(rest.toByteArray()), lists);
    }

    private boolean isNamed(BoundField field) {
        return NamedLists.of(key).containsKey(field.def.name);
    }

    private static Method setterOf(BoundField field, Class<?> message) throws NoSuchMethodException {
        String name = CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, field.def.name);
        Class<?> table = message.getMethod(CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_CAMEL, name))
                .getReturnType();
        return message.getMethod("set" + name, table);
    }

    private Collection<Object> list(Class<?> table, int length, Type type) throws ReflectiveOperationException {
        @SuppressWarnings("unchecked")
        var list = (Collection<Object>) table.getConstructor(int.class).newInstance(KeyedLists.roomFor(length));
        var element = (Class<?>) ((ParameterizedType) table.getGenericSuperclass()).getActualTypeArguments()[0];
        Constructor<?> parser = element.getConstructor(Readable.class, short.class);
        Schema schema = (Schema) type.arrayElementType().orElseThrow();
        boolean hasNamedLists = Stream.of(schema.fields()).anyMatch(this::isNamed);
        for (int i = 0; i < length; i++) {
            Split split = hasNamedLists ? split(schema, element) : new Split(in, Map.of());
            Object parsed = parser.newInstance(new ByteBufferAccessor(split.rest()), version);
            split.addListsTo(parsed);
            list.add(parsed);
        }
        return list;
    }
}
