package io.regent.cli.replicas;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommaList;
import io.regent.admin.output.JsonValues;
import io.regent.common.Printable;
import io.regent.metadata.PlanHead;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that override a plan's protections. Filled by the command line; one thread. */
final class RiskOptions {
    @Option(
            names = "--accept",
            paramLabel = "RISKS",
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            hideParamSyntax = true,
            converter = Converter.class,
            description =
                    "Override protections, and accept these risks: refused-writes (too few replicas for min.insync.replicas), overload (copies while ISRs shrink), full-disks.")
    private List<PlanHead.Risk> named;

    @Option(names = "--force", description = "Accept all of these risks.")
    private boolean force;

    static final class Converter implements ITypeConverter<PlanHead.Risk> {
        @Override
        public PlanHead.Risk convert(String text) {
            return Stream.of(PlanHead.Risk.values())
                    .filter(risk -> JsonValues.word(risk).equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + Printable.of(text) + "' is not refused-writes, overload or full-disks"));
        }
    }

    Set<PlanHead.Risk> accepted() {
        return force
                ? EnumSet.allOf(PlanHead.Risk.class)
                : Sets.immutableEnumSet(Objects.requireNonNullElse(named, List.of()));
    }

    /** The same options for the next command. */
    List<String> words() {
        return accepted().isEmpty()
                ? List.of()
                : List.of("--accept", accepted().stream().map(JsonValues::word).collect(Collectors.joining(",")));
    }
}
