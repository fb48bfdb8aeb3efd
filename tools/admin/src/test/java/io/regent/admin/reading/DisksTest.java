package io.regent.admin.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.group.outline.CoordinatorClient.Connection;
import io.regent.broker.protocol.RawRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisksTest {
    /** A broker that serves this version, and lists no directory. */
    private record EmptyBroker(int version, Errors error) implements Connection {
        @Override
        public <R extends AbstractResponse> R send(AbstractRequest.Builder<?> request, Class<R> response) {
            request.build((short) version);
            return response.cast(
                    new DescribeLogDirsResponse(new DescribeLogDirsResponseData().setErrorCode(error.code())));
        }

        @Override
        public ByteBuffer send(RawRequest request) {
            throw new UnsupportedOperationException();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, NONE", "2, NONE", "3, CLUSTER_AUTHORIZATION_FAILED"})
    void aDenialIsRecognizedWithAndWithoutAnErrorCode(int version, Errors error) {
        assertThatThrownBy(() -> Disks.read(new EmptyBroker(version, error), Optional.empty()))
                .isInstanceOf(ClusterAuthorizationException.class);
    }

    @Test
    void aNodeWithoutDirectoriesHasNotDeniedTheRequest() throws IOException {
        assertThat(Disks.read(new EmptyBroker(3, Errors.NONE), Optional.empty()).directories())
                .isEmpty();
    }
}
