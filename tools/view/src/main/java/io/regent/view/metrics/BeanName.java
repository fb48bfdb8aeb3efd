package io.regent.view.metrics;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.ObjectName;

/**
 * The name of one of Kafka's MBeans, and what becomes of it in Prometheus.
 *
 * <p>Two families of configurations for the JMX exporter are in use, and dashboards with them: Prometheus' own example,
 * of which Strimzi's is a copy, and Confluent's, which Grafana's dashboards share. Both write
 * {@code kafka_DOMAIN_TYPE_NAME}, and differ in the end of the name for rates and percentages. Pure functions.
 *
 * @param prefix the start of all metric names for the bean: domain, type and name in lower case
 * @param labels the other properties of the bean, as text of {@link Exposition#labels}
 */
record BeanName(String prefix, String labels) {
    private static final Pattern PROPERTY = Pattern.compile("([^=,]+)=(\"(?:[^\"\\\\]|\\\\.)*\"|[^,]*)");
    private static final Pattern CAMEL_CASE = Pattern.compile("([a-z0-9])([A-Z])");

    /** @param bean such as {@code kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=orders} */
    static BeanName parse(String bean) {
        int colon = bean.indexOf(':');
        StringBuilder prefix = new StringBuilder(bean.substring(0, colon));
        Map<String, String> labels = new LinkedHashMap<>();
        Matcher properties = PROPERTY.matcher(bean.substring(colon + 1));
        while (properties.find()) {
            String key = properties.group(1);
            String value = properties.group(2);
            if (key.equals("type") || key.equals("name")) {
                prefix.append('_').append(value);
            } else {
                labels.put(label(key), value.startsWith("\"") ? ObjectName.unquote(value) : value);
            }
        }
        return new BeanName(metric(prefix.toString()), Exposition.labels(labels));
    }

    /** A metric's name: lower case, and no character that Prometheus refuses. */
    static String metric(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
    }

    /** A label's name: {@code networkProcessor} becomes {@code network_processor}, as promtool asks for. */
    static String label(String text) {
        return metric(CAMEL_CASE.matcher(text).replaceAll("$1_$2"));
    }
}
