package io.regent.it.conformance;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.requests.AbstractResponse;

/** A type of request, as one version of Kafka defines it. */
interface Api {
    String name();

    short id();

    short latestVersion();

    /** The schema of each version, beginning with version 0. */
    List<Schema> requestSchemas();

    short requestHeaderVersion(short version);

    short responseHeaderVersion(short version);

    /** Returns an instance of that version of Kafka's generated class for the response. */
    Object parseResponse(ByteBuffer body, short version);

    default boolean is(ApiKeys key) {
        return id() == key.id;
    }

    /** A request of Kafka 3.9. */
    record Kafka3(ApiKeys key) implements Api {
        static Api named(String name) {
            return Stream.of(ApiKeys.values())
                    .filter(key -> key.name.equals(name))
                    .map(Kafka3::new)
                    .findAny()
                    .orElseThrow(() -> new IllegalArgumentException("there is no such request: " + name));
        }

        @Override
        public String name() {
            return key.name;
        }

        @Override
        public short id() {
            return key.id;
        }

        @Override
        public short latestVersion() {
            return key.latestVersion(false);
        }

        @Override
        public List<Schema> requestSchemas() {
            return List.of(key.messageType.requestSchemas());
        }

        @Override
        public short requestHeaderVersion(short version) {
            return key.requestHeaderVersion(version);
        }

        @Override
        public short responseHeaderVersion(short version) {
            return key.responseHeaderVersion(version);
        }

        @Override
        public Object parseResponse(ByteBuffer body, short version) {
            return AbstractResponse.parseResponse(key, body, version).data();
        }
    }
}
