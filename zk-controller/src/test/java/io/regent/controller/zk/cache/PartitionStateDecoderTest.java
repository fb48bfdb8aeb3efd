package io.regent.controller.zk.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartitionStateDecoderTest {
    private static final PartitionId PARTITION = new PartitionId("orders", 0);

    private final PartitionStateDecoder states = new PartitionStateDecoder();

    private PartitionState decode(PartitionState state, int version) throws BadZnodeException {
        return states.decode(PARTITION, PartitionStateZnode.encode(state), version);
    }

    @Test
    void equalStatesShareOneObject() throws Exception {
        PartitionState state = PartitionState.first(1, Replicas.of(1, 2), 3);

        assertThat(decode(state, 0)).isEqualTo(state).isSameAs(decode(state, 0));
    }

    @Test
    void eachZnodeKeepsItsVersion() throws Exception {
        PartitionState state = PartitionState.first(1, Replicas.of(1, 2), 3);

        assertThat(decode(state, 0).version()).isZero();
        assertThat(decode(state, 7).version()).isEqualTo(7);
        assertThat(decode(state, 0).version()).isZero();
    }

    /** More states than slots, so that many replace each other. */
    @Test
    void differentStatesAreNotConfused() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            PartitionState state = PartitionState.first(
                            1 + random.nextInt(99), Replicas.of(1 + random.nextInt(99)), i % 9)
                    .withVersion(random.nextInt(3));
            assertThat(decode(state, state.version())).isEqualTo(state);
        }
    }

    @Test
    void invalidStatesFailEachTime() {
        byte[] garbage = "{\"leader\":".getBytes(StandardCharsets.UTF_8);

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> states.decode(PARTITION, garbage, 0)).isInstanceOf(BadZnodeException.class);
        }
        assertThatThrownBy(() -> states.decode(PARTITION, null, 0)).isInstanceOf(BadZnodeException.class);
    }
}
