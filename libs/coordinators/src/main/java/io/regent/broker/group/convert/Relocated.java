package io.regent.broker.group.convert;

import io.regent.kafka4.common.TopicPartition;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.common.errors.ApiException;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import io.regent.kafka4.common.protocol.Message;
import io.regent.kafka4.common.protocol.ObjectSerializationCache;
import io.regent.kafka4.common.requests.TransactionResult;
import io.regent.kafka4.common.security.auth.KafkaPrincipal;
import io.regent.kafka4.common.security.auth.SecurityProtocol;
import io.regent.kafka4.server.authorizer.AuthorizableRequestContext;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/** Converts between the classes of Kafka 3.9, which the broker uses, and the relocated ones of Kafka 4. Stateless. */
public final class Relocated {
    private Relocated() {}

    /** Copies a message of 3.9 by way of its bytes. The version must have all fields that are set. */
    static <M extends Message> M copy(org.apache.kafka.common.protocol.Message from, M into, short version) {
        into.read(new ByteBufferAccessor(MessageUtil.toByteBuffer(from, version)), version);
        return into;
    }

    /** The reverse of {@link #copy}. */
    static <M extends org.apache.kafka.common.protocol.Message> M copyBack(Message from, M into, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(from.size(cache, version));
        from.write(new ByteBufferAccessor(bytes), cache, version);
        into.read(new org.apache.kafka.common.protocol.ByteBufferAccessor(bytes.flip()), version);
        return into;
    }

    public static Uuid id(org.apache.kafka.common.Uuid id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    static org.apache.kafka.common.Uuid idBack(Uuid id) {
        return new org.apache.kafka.common.Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public static TopicPartition partition(org.apache.kafka.common.TopicPartition partition) {
        return new TopicPartition(partition.topic(), partition.partition());
    }

    public static TransactionResult result(org.apache.kafka.common.requests.TransactionResult result) {
        return TransactionResult.forId(result.id);
    }

    /**
     * The error for an exception of either version of Kafka. An error that 3.9 does not know becomes
     * UNKNOWN_SERVER_ERROR.
     */
    public static Errors error(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof ApiException relocated
                ? Errors.forCode(io.regent.kafka4.common.protocol.Errors.forException(relocated)
                        .code())
                : Errors.forException(failure);
    }

    public static ApiException exception(Errors error) {
        return io.regent.kafka4.common.protocol.Errors.forCode(error.code()).exception();
    }

    public static Context context(org.apache.kafka.server.authorizer.AuthorizableRequestContext original) {
        return new Context(original);
    }

    /**
     * The context of a request, for Kafka 4's classes. The authorizer gets the original, whose principal may be of a
     * plug-in's class.
     */
    public record Context(org.apache.kafka.server.authorizer.AuthorizableRequestContext original)
            implements AuthorizableRequestContext {
        @Override
        public String listenerName() {
            return original.listenerName();
        }

        @Override
        public InetAddress clientAddress() {
            return original.clientAddress();
        }

        @Override
        public int requestType() {
            return original.requestType();
        }

        @Override
        public int requestVersion() {
            return original.requestVersion();
        }

        @Override
        public String clientId() {
            return original.clientId();
        }

        @Override
        public int correlationId() {
            return original.correlationId();
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.forId(original.securityProtocol().id);
        }

        @Override
        public KafkaPrincipal principal() {
            return new KafkaPrincipal(
                    original.principal().getPrincipalType(),
                    original.principal().getName());
        }
    }
}
