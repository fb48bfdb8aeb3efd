package io.regent.compatibility;

import io.regent.broker.protocol.Kafka4Api;
import io.regent.testing.Tables;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that talked to a released commit finds every request served in every version that was. */
@Tag("thorough")
class ProtocolVersionsTest {

    @Test
    void everyRequestIsServedInEveryVersion(@TempDir Path dir) throws Exception {
        Map<String, ApiVersion> served;
        try (EmbeddedBroker broker = new EmbeddedBroker(dir.resolve("logs"))) {
            served = served(broker);
        }
        Tables.of(getClass(), "protocol-versions.txt")
                .splitting(ProtocolVersionsTest::versionsOf)
                .check(served.entrySet().stream()
                        .map(api -> api.getKey() + " " + api.getValue().minVersion() + " "
                                + api.getValue().maxVersion())
                        .toList());
    }

    private static Stream<String> versionsOf(String line) {
        String[] words = line.split(" ", -1);
        return IntStream.rangeClosed(Integer.parseInt(words[1]), Integer.parseInt(words[2]))
                .mapToObj(version -> words[0] + " " + version);
    }

    /** What the broker advertises, by the request's name. */
    static Map<String, ApiVersion> served(EmbeddedBroker broker) throws IOException {
        short version = 3;
        RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, version, "test", 1);
        ByteBuffer request = new ApiVersionsRequest.Builder().build(version).serializeWithHeader(header);
        String[] address = broker.address().split(":", 2);
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.remaining());
            out.write(request.array(), request.arrayOffset() + request.position(), request.remaining());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            ApiVersionsResponse response = (ApiVersionsResponse) AbstractResponse.parseResponse(frame, header);
            Map<String, ApiVersion> served = new TreeMap<>();
            response.data()
                    .apiKeys()
                    .forEach(api -> served.put(
                            Kafka4Api.forId(api.apiKey())
                                    .map(Kafka4Api::requestName)
                                    .orElseGet(() -> ApiKeys.forId(api.apiKey()).name),
                            api));
            return served;
        }
    }
}
