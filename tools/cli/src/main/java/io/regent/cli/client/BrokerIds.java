package io.regent.cli.client;

import com.google.common.primitives.Ints;
import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.util.List;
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
            split = CommaList.SEPARATOR + "|\\s+",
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
}
