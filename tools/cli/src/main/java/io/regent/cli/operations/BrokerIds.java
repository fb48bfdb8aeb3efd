package io.regent.cli.operations;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.regent.cli.common.CommandFailure;
import io.regent.common.Printable;
import io.regent.metadata.ClusterImage;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The brokers that a command names. Filled by the command line; one thread. */
public final class BrokerIds {
    @Parameters(
            paramLabel = "IDS",
            arity = "1..*",
            split = "\\s*,\\s*|\\s+",
            splitSynopsisLabel = ",",
            converter = Converter.class,
            hideParamSyntax = true,
            description = "Broker ids, as 1,2 or 1 2.")
    private List<Integer> ids;

    public static final class Converter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            Integer id = Ints.tryParse(text);
            if (id == null || id < 0) {
                throw new TypeConversionException("'" + Printable.of(text) + "' is not a broker id");
            }
            return id;
        }
    }

    /** @throws CommandFailure if the arguments are only separators */
    public SortedSet<Integer> get() {
        if (ids == null || ids.isEmpty()) {
            throw new CommandFailure("no broker id is given");
        }
        return new TreeSet<>(ids);
    }

    /** The brokers that are live, have a replica or a mark, or are remembered by the controller. */
    public static SortedSet<Integer> known(ClusterImage image) {
        SortedSet<Integer> known = new TreeSet<>(image.brokers().keySet());
        known.addAll(image.knownBrokers().brokers().keySet());
        known.addAll(image.marks().maintenance().keySet());
        known.addAll(image.marks().drained());
        image.topics().forEach(topic -> known.addAll(topic.brokers()));
        return known;
    }

    /** @throws CommandFailure naming those that are not {@link #known} */
    public static void requireKnown(SortedSet<Integer> ids, ClusterImage image) {
        SortedSet<Integer> known = known(image);
        Set<Integer> unknown = Sets.difference(ids, known);
        if (!unknown.isEmpty()) {
            throw new CommandFailure("unknown " + Output.brokers(unknown) + "; the cluster has "
                    + (known.isEmpty() ? "none" : Output.brokers(known)));
        }
    }
}
