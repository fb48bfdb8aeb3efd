package io.regent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that talked to a released commit finds every request served in every version that was. */
class ProtocolVersionsTest {

    @Test
    void everyRequestIsServedInEveryVersion(@TempDir Path dir) throws Exception {
        Map<String, ApiVersion> served;
        try (EmbeddedBroker broker = new EmbeddedBroker(dir.resolve("logs"))) {
            served = served(broker);
        }
        assertThat(Tables.lines(getClass(), "protocol-versions.txt"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] words = line.split(" ", -1);
                    ApiVersion versions = served.get(words[0]);
                    assertThat(versions).as(line).isNotNull();
                    assertThat((int) versions.minVersion()).as(line).isLessThanOrEqualTo(Integer.parseInt(words[1]));
                    assertThat((int) versions.maxVersion()).as(line).isGreaterThanOrEqualTo(Integer.parseInt(words[2]));
                });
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
