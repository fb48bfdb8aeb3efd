package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.TinyProducerBudget;
import io.regent.broker.network.Request;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewProducerGateTest {
    private static final class Connection implements Request.Responder {
        String state = "waiting";
        boolean scarce;
        Runnable nextStep;

        @Override
        public void reply(Request request, AbstractResponse response) {
            state = "refused";
        }

        @Override
        public void replyNothing(Request request) {
            state = "written";
        }

        @Override
        public void disconnect(Request request, String reason) {
            state = "closed";
        }

        @Override
        public void continueWhen(Request request, CompletableFuture<?> awaited, Runnable continuation) {
            nextStep = continuation;
        }

        @Override
        public boolean isMemoryScarce() {
            return scarce;
        }
    }

    @Test
    void aWaitingProducerLeavesTheMemoryOfRequestsToOlderOnes(@TempDir Path logDir) {
        var states = new TinyProducerBudget(logDir);
        var gate = new NewProducerGate(new NewProducers(states.budget, new FakeTime(0)), Request::replyNothing);
        states.exceed();
        assertThat(produce(gate, 1, 0).state).isEqualTo("written");
        states.exceed();
        Connection late = produce(gate, 2, 0);
        assertThat(late.state).isEqualTo("waiting");

        late.scarce = true;
        late.nextStep.run();

        assertThat(late.state).isEqualTo("closed");
        assertThat(produce(gate, 1, 1).state).isEqualTo("written");
    }

    @ParameterizedTest
    @CsvSource({"300, 60000, 0", "80, 0, 1"})
    void onlyProducersThatCannotBeForgottenCauseAWarning(int count, long pauseMs, int warnings, @TempDir Path logDir) {
        try (var states = new TinyProducerBudget(logDir)) {
            states.writeOnce(count, pauseMs);

            assertThat(new NewProducers(states.budget, new FakeTime(0)).warnings("broker 1"))
                    .hasSize(warnings);
        }
    }

    @Test
    void nobodyWaitsWhileTheBudgetIsFullOfIdleProducers(@TempDir Path logDir) {
        try (var states = new TinyProducerBudget(logDir)) {
            var gate = new NewProducerGate(new NewProducers(states.budget, new FakeTime(0)), Request::replyNothing);
            states.writeOnce(300, 60_000);

            assertThat(states.budget.isExceeded()).isFalse();
            assertThat(produce(gate, 1_000, 0).state).isEqualTo("written");
        }
    }

    private static Connection produce(NewProducerGate gate, long producerId, int sequence) {
        var partition = new PartitionProduceData()
                .setRecords(LogFixture.idempotent(producerId, 0, sequence, LogFixture.record("k", "v")));
        ProduceRequestData data = new ProduceRequestData();
        data.topicData().add(new TopicProduceData().setName("clicks").setPartitionData(List.of(partition)));
        ProduceRequest body = ProduceRequest.forCurrentMagic(data).build();
        RequestContext context = new RequestContext(
                new RequestHeader(body.apiKey(), body.version(), "client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        Connection connection = new Connection();
        gate.handle(new Request(context, body, connection));
        return connection;
    }
}
