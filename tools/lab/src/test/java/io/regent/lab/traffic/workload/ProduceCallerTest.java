package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

class ProduceCallerTest {
    private static final short VERSION = 9;

    private final Ledger acknowledged = new Ledger(1);
    private final List<Long> completed = new ArrayList<>();
    private final ProduceCaller caller = new ProduceCaller(
            List.of(new ProduceFrame("t", List.of(0), Writes.SMALL, 1, VERSION)), VERSION, acknowledged);

    private void respond(int correlationId, Errors... errors) {
        var topic = new ProduceResponseData.TopicProduceResponse().setName("t");
        Stream.of(errors)
                .forEach(error -> topic.partitionResponses()
                        .add(new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code())));
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(topic);
        var _ = caller.request(42);
        caller.read(
                RequestUtils.serialize(
                        new ResponseHeaderData().setCorrelationId(correlationId), (short) 1, response, VERSION),
                completed::add);
    }

    @Test
    void anAcknowledgementIsCountedAndNoted() {
        respond(1, Errors.NONE);

        assertThat(completed).containsExactly(42L);
        assertThat(acknowledged.records()).isEqualTo(1);
    }

    @Test
    void anErrorAnotherRequestsResponseOrAMissingPartitionFailsTheLoad() {
        assertThatThrownBy(() -> respond(1, Errors.NOT_ENOUGH_REPLICAS))
                .hasMessage("Produce failed with NOT_ENOUGH_REPLICAS");
        assertThatThrownBy(() -> respond(7, Errors.NONE)).hasMessageContaining("correlation id 7");
        assertThatThrownBy(() -> respond(3)).hasMessageContaining("answered for 0");
        assertThat(completed).isEmpty();
    }
}
