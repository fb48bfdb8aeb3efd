package io.regent.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.common.HealthFinding;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class RecentCreatorsTest {
    private static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");
    private final FakeTime time = new FakeTime(0);
    private final RecentCreators creators = new RecentCreators(time);

    private boolean add(String clientId) {
        return creators.add(new Creator(clientId, InetAddress.getLoopbackAddress()));
    }

    @Test
    void numberedClientsCountAsOneButTheFirstProducerOfAProcessDoesNot() {
        for (int i = 1; i < 100; i++) {
            assertThat(add("producer-" + i)).isEqualTo(i < 20);
        }

        assertThat(add("producer-1")).isTrue();
        assertThat(creators.withNames(SAMPLE.of("")).sentence())
                .contains("from 'producer-*' at 127.0.0.1 (90), 'producer-1' at 127.0.0.1 (2)");
    }

    @Test
    void tooManyNamesAreCountedByTheirAddressUntilTheyFade() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(add(Character.toString(0x4e00 + i))).isEqualTo(i < 256);
        }
        assertThat(creators.withNames(SAMPLE.of("")).sentence()).contains("from various clients at 127.0.0.1 (744)");

        time.sleep(330_000);

        assertThat(add("billing")).isTrue();
    }

    @Test
    void aClientIdIsShortenedAndCannotForgeALine() {
        assertThat(add("x\n" + "y".repeat(30_000))).isTrue();

        assertThat(creators.withNames(SAMPLE.of("")).sentence())
                .doesNotContain("\n")
                .hasSizeLessThan(200);
    }
}
