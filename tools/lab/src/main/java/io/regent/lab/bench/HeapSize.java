package io.regent.lab.bench;

import io.regent.admin.common.Units;
import io.regent.cli.common.UnitOptions;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts a size to the form that {@code -Xmx} takes. A size that already has that form keeps the JVM's meaning.
 * Stateless.
 */
final class HeapSize implements ITypeConverter<String> {
    private static final long KIB = 1024;

    /** The JVM does not start with less. */
    private static final long MIN_BYTES = 2 * KIB * KIB;

    @Override
    public String convert(String text) {
        boolean isOfJvm = text.matches("\\d+[kmgtKMGT]");
        long bytes = UnitOptions.parseSize(isOfJvm ? text + "i" : text);
        if (bytes < MIN_BYTES) {
            throw new TypeConversionException(
                    "a heap of " + Units.bytes(bytes) + " is too small; write it as in 512MB or 4G");
        }
        return isOfJvm ? text : bytes / KIB + "k";
    }
}
