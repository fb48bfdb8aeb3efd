package io.regent.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.MetricsRegistry;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class CheapMetricsTest {
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(CheapMetrics.TICK_SECONDS);

    @Test
    void aMeterCountsAtOnceAndItsRatesFollowWholeIntervals() {
        CountingMeter meter = new CountingMeter("bytes", 0);
        meter.mark(100);
        assertThat(meter.count()).isEqualTo(100);

        meter.onTick(TICK_NS / 5);
        assertThat(meter.oneMinuteRate()).isZero();
        meter.mark(500);
        meter.onTick(TICK_NS / 5 + TICK_NS);
        assertThat(meter.oneMinuteRate()).isCloseTo(100, within(0.01));

        for (int tick = 2; tick < 14; tick++) {
            meter.onTick(TICK_NS / 5 + tick * TICK_NS);
        }
        assertThat(meter.oneMinuteRate()).isCloseTo(100 / Math.E, within(0.01));
        assertThat(meter.count()).isEqualTo(600);
    }

    @Test
    void aHistogramShowsWhatYammersOwnShows() {
        Histogram yammers = new MetricsRegistry().newHistogram(getClass(), "values", true);
        Histogram cheap = new RecentHistogram();
        new Random(1).ints(1_000, 3, 5_000).forEach(value -> {
            yammers.update(value);
            cheap.update(value);
        });

        assertThat(List.of(cheap.count(), cheap.sum(), cheap.min(), cheap.max(), cheap.mean()))
                .isEqualTo(List.of(yammers.count(), yammers.sum(), yammers.min(), yammers.max(), yammers.mean()));
        assertThat(cheap.stdDev()).isCloseTo(yammers.stdDev(), within(1e-6));
        assertThat(cheap.getSnapshot().getValues())
                .isEqualTo(yammers.getSnapshot().getValues());
    }

    @Test
    void percentilesKeepTheLastSecondsAndForgetWhatIsMinutesOld() {
        RecentHistogram histogram = new RecentHistogram();
        fill(histogram, 60, 900);
        fill(histogram, 1, 2);
        assertThat(histogram.getSnapshot().getMedian()).isEqualTo(900);

        fill(histogram, 120, 2);
        assertThat(histogram.getSnapshot().get99thPercentile()).isEqualTo(2);
        assertThat(histogram.max()).isEqualTo(900);
    }

    private static void fill(RecentHistogram histogram, int ticks, long value) {
        for (int tick = 0; tick < ticks; tick++) {
            for (int i = 0; i < 5_000; i++) {
                histogram.update(value);
            }
            histogram.onTick();
        }
    }

    @Test
    void beansShowTheCountsUntilTheyAreClosed() throws Exception {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        ObjectName meter = new ObjectName("test:type=Cheap,name=BytesPerSec,topic=a");
        ObjectName histogram = new ObjectName("test:type=Cheap,name=TimeMs");
        try (CheapMetrics metrics = new CheapMetrics("test", "Cheap")) {
            metrics.meter("BytesPerSec", "bytes", Map.of("topic", "a")).mark(7);
            metrics.histogram("TimeMs", Map.of()).update(3);

            assertThat(beans.getAttribute(meter, "Count")).isEqualTo(7L);
            assertThat((double) beans.getAttribute(meter, "MeanRate")).isPositive();
            assertThat(beans.getAttribute(meter, "EventType")).isEqualTo("bytes");
            assertThat(beans.getAttribute(histogram, "99thPercentile")).isEqualTo(3.0);
        }
        assertThat(List.of(meter, histogram)).noneMatch(beans::isRegistered);
    }
}
