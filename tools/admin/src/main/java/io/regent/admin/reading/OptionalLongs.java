package io.regent.admin.reading;

import com.google.common.collect.Table;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Arithmetic on numbers that may not be known. Pure functions. */
public final class OptionalLongs {
    private OptionalLongs() {}

    /** @param number null if it is not known */
    public static OptionalLong of(Long number) {
        return number == null ? OptionalLong.empty() : OptionalLong.of(number);
    }

    static OptionalLong of(Table<String, Integer, Long> numbers, TopicPartition partition) {
        return of(numbers.get(partition.topic(), partition.partition()));
    }

    /** The sum is known only if every part is. */
    public static <T> OptionalLong sum(Collection<T> parts, Function<T, OptionalLong> number) {
        long sum = 0;
        for (T part : parts) {
            OptionalLong each = number.apply(part);
            if (each.isEmpty()) {
                return each;
            }
            sum += each.getAsLong();
        }
        return OptionalLong.of(sum);
    }
}
