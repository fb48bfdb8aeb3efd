package io.regent.view.metrics;

import com.yammer.metrics.core.Counter;
import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.core.Timer;
import com.yammer.metrics.stats.Snapshot;
import io.regent.view.metrics.Exposition.MetricType;
import io.regent.zk.client.ZooKeeperSession;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Kafka's Yammer metrics: most of what a broker shows in JMX. Any thread; one {@link Exposition} has one thread.
 *
 * <p>The names are those of {@link BeanName}'s two families of configurations, one beside the other where they differ.
 */
final class YammerMetrics {
    private static final String PER_SECOND = "persec";
    private static final String PERCENT = "percent";
    private static final String SESSION_STATE = "kafka_server_sessionexpirelistener_sessionstate";

    /** Suffixes that Prometheus gives a meaning, which a gauge has by chance. */
    private static final String RESERVED = ".*_(count|sum|total|bucket)";

    private final MetricsRegistry registry;
    /** Parsing a name takes longer than reading its metric. It has as many entries as the registry. */
    private final Map<MetricName, BeanName> names = new ConcurrentHashMap<>();

    YammerMetrics(MetricsRegistry registry) {
        this.registry = registry;
    }

    void addTo(Exposition out) {
        Map<MetricName, Metric> all = registry.allMetrics();
        names.keySet().retainAll(all.keySet());
        all.forEach((name, metric) -> {
            BeanName bean = names.computeIfAbsent(name, absent -> BeanName.parse(absent.getMBeanName()));
            String help = "MBean " + name.getGroup() + ":type=" + name.getType() + ",name=" + name.getName();
            add(out, bean, help, metric);
        });
    }

    private static void add(Exposition out, BeanName bean, String help, Metric metric) {
        switch (metric) {
            case Gauge<?> gauge -> {
                Object value = valueOf(gauge);
                if (value instanceof Number number) {
                    gauge(out, bean, help, number);
                } else if (value != null && bean.prefix().equals(SESSION_STATE)) {
                    sessionState(out, help, value);
                }
            }
            case Timer timer -> summary(out, bean, help, timer.getSnapshot(), timer.count(), timer.sum());
            case Histogram histogram ->
                summary(out, bean, help, histogram.getSnapshot(), histogram.count(), histogram.sum());
            case Meter meter -> meter(out, bean, help, meter);
            case Counter counter -> out.add(bean.prefix(), MetricType.UNTYPED, help, bean.labels(), counter.count());
            default -> {}
        }
    }

    /** A gauge may fail while its part of the broker starts or ends; the others are still shown. */
    private static Object valueOf(Gauge<?> gauge) {
        try {
            return gauge.value();
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static void gauge(Exposition out, BeanName bean, String help, Number value) {
        String name = bean.prefix();
        out.add(name, name.matches(RESERVED) ? MetricType.UNTYPED : MetricType.GAUGE, help, bean.labels(), value);
        if (name.endsWith(PERCENT)) {
            out.add(withUnderscore(name), MetricType.GAUGE, help, bean.labels(), value);
        }
    }

    /** Prometheus has no texts, so each state is a series, and the current one has the value 1. */
    private static void sessionState(Exposition out, String help, Object current) {
        for (ZooKeeperSession.State state : ZooKeeperSession.State.values()) {
            out.add(
                    SESSION_STATE,
                    MetricType.GAUGE,
                    help,
                    Exposition.labels(Map.of("state", state.name())),
                    state.name().equals(current) ? 1 : 0);
        }
    }

    private static void meter(Exposition out, BeanName bean, String help, Meter meter) {
        String name = bean.prefix();
        if (name.endsWith(PER_SECOND)) {
            String counter = name.substring(0, name.length() - PER_SECOND.length()) + "_total";
            out.add(counter, MetricType.COUNTER, help, bean.labels(), meter.count());
            out.add(name, MetricType.UNTYPED, help, bean.labels(), meter.count());
        } else {
            out.add(name + "_oneminuterate", MetricType.GAUGE, help, bean.labels(), meter.oneMinuteRate());
            if (name.endsWith(PERCENT)) {
                out.add(withUnderscore(name), MetricType.GAUGE, help, bean.labels(), meter.oneMinuteRate());
            }
        }
    }

    private static String withUnderscore(String percentage) {
        return percentage.substring(0, percentage.length() - PERCENT.length()) + "_" + PERCENT;
    }

    private static void summary(Exposition out, BeanName bean, String help, Snapshot values, long count, double sum) {
        quantile(out, bean, help, "0.50", values.getMedian());
        quantile(out, bean, help, "0.75", values.get75thPercentile());
        quantile(out, bean, help, "0.95", values.get95thPercentile());
        quantile(out, bean, help, "0.98", values.get98thPercentile());
        quantile(out, bean, help, "0.99", values.get99thPercentile());
        quantile(out, bean, help, "0.999", values.get999thPercentile());
        out.add(bean.prefix(), "_sum", MetricType.SUMMARY, help, bean.labels(), sum);
        out.add(bean.prefix(), "_count", MetricType.SUMMARY, help, bean.labels(), count);
    }

    private static void quantile(Exposition out, BeanName bean, String help, String quantile, double value) {
        String labels = bean.labels().isEmpty()
                ? "{quantile=\"" + quantile + "\"}"
                : bean.labels().substring(0, bean.labels().length() - 1) + ",quantile=\"" + quantile + "\"}";
        out.add(bean.prefix(), MetricType.SUMMARY, help, labels, value);
    }
}
