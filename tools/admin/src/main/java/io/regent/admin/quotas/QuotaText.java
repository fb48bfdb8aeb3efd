package io.regent.admin.quotas;

import com.google.common.collect.Maps;
import io.regent.admin.common.Shell;
import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Quotas and their entities as text and JSON. In an entity, a null name stands for the default. Pure functions. */
public final class QuotaText {
    private QuotaText() {}

    /** Such as "user alice with the default client-id". */
    public static String of(ClientQuotaEntity entity) {
        return parts(entity)
                .map(part -> part.getValue() == null
                        ? "the default " + part.getKey()
                        : part.getKey() + " " + Shell.quoted(part.getValue()))
                .collect(Collectors.joining(" with "));
    }

    /** Such as "1048576 (1.05 MB/s)". */
    public static String value(String key, double value) {
        return number(value) + (key.endsWith("_byte_rate") ? " (" + Units.rate((long) value) + ")" : "");
    }

    public static Document document(ClientQuotaEntity entity, Map<String, Double> values) {
        Document names = new Document();
        parts(entity).forEach(part -> names.with(part.getKey(), part.getValue()));
        return Document.of("entity", names).with("values", numbers(values));
    }

    public static Map<String, Number> numbers(Map<String, Double> values) {
        return new TreeMap<>(Maps.transformValues(values, QuotaText::number));
    }

    /** Whole numbers are shown without a fraction or an exponent. */
    private static Number number(double value) {
        if (value == (double) (long) value) {
            return (long) value;
        }
        return value;
    }

    /** The user comes before the client id. */
    private static Stream<Map.Entry<String, String>> parts(ClientQuotaEntity entity) {
        return entity.entries().entrySet().stream().sorted(Map.Entry.comparingByKey(Comparator.reverseOrder()));
    }
}
