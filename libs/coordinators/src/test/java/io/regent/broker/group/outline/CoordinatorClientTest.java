package io.regent.broker.group.outline;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.protocol.RawRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;

class CoordinatorClientTest {
    private static final class WithoutFeatures implements CoordinatorClient.Connection {
        @Override
        public <R extends AbstractResponse> R send(AbstractRequest.Builder<?> request, Class<R> response) {
            return response.cast(request.build().getErrorResponse(Errors.UNSUPPORTED_VERSION.exception()));
        }

        @Override
        public ByteBuffer send(RawRequest request) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aGroupWhoseProtocolIsSwitchedOffIsShownAsItWasListed() throws Exception {
        ListedGroup listed =
                new ListedGroup().setGroupId("g").setGroupType("consumer").setGroupState("Stable");

        assertThat(new CoordinatorClient(new WithoutFeatures(), partition -> true).describe(List.of(listed)))
                .containsExactly(new CoordinatorClient.Described(
                        new GroupOutline("g", GroupOutline.Type.CONSUMER, "Stable", List.of()), Errors.NONE));
    }
}
