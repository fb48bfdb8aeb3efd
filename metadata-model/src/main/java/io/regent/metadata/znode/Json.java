package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Turns JSON objects into a znode's bytes, and such bytes into text. Used by any thread. */
final class Json {

    static final JsonFactory FACTORY = JsonFactory.builder()
            // Field names, such as partition numbers, are external input: interning them would fill a global table.
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private Json() {}

    /** Writes a value. */
    @FunctionalInterface
    interface Writing {
        void to(JsonGenerator json) throws IOException;
    }

    /** The JSON object whose fields {@code fields} writes. */
    static byte[] object(Writing fields) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            json.writeStartObject();
            fields.to(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write JSON to a memory buffer", e);
        }
        return bytes.toByteArray();
    }

    /**
     * The JSON object with the stored fields that the writer does not own, which may belong to another release, and
     * then its own.
     *
     * @param stored a valid JSON object
     * @param owned the names of all fields that {@code fields} may write
     */
    static byte[] rewrite(byte[] stored, Set<String> owned, Writing fields) {
        return object(json -> {
            try (JsonParser parser = FACTORY.createParser(stored)) {
                parser.nextToken();
                while (parser.nextToken() == JsonToken.FIELD_NAME) {
                    if (owned.contains(parser.currentName())) {
                        parser.nextToken();
                        parser.skipChildren();
                    } else {
                        json.copyCurrentStructure(parser);
                    }
                }
            }
            fields.to(json);
        });
    }

    /**
     * The data as text.
     *
     * @throws BadZnodeException when it is missing or not UTF-8
     */
    static String text(String path, byte[] data) throws BadZnodeException {
        if (data == null || data.length == 0) {
            throw new BadZnodeException(path, "it has no data");
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new BadZnodeException(path, "it is not valid UTF-8");
        }
    }
}
