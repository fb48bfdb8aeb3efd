package io.regent.cli.client;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommaList;
import io.regent.admin.topics.Selection;
import io.regent.common.Printable;
import java.util.List;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a topic with its partitions from an option or a parameter. */
public final class SelectionConverter implements ITypeConverter<Selection> {
    public static final String LABEL = "TOPIC[:N,N]";

    @Override
    public Selection convert(String text) {
        List<String> parts = Splitter.on(':').limit(2).splitToList(text);
        List<String> numbers = parts.size() == 1 ? List.of() : CommaList.parse(parts.getLast());
        if (!Topic.isValid(parts.getFirst()) || !numbers.stream().allMatch(number -> number.matches("\\d{1,9}"))) {
            throw new TypeConversionException(
                    "'" + Printable.of(text) + "' is not a topic, or a topic with partitions such as orders:0,2");
        }
        return new Selection(
                parts.getFirst(), numbers.stream().map(Integer::valueOf).toList());
    }
}
