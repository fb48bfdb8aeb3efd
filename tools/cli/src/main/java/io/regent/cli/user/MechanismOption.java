package io.regent.cli.user;

import io.regent.admin.users.Users;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --mechanism} of the commands that change users. Filled by the command line; one thread. */
final class MechanismOption {

    @Option(
            names = {"-m", "--mechanism"},
            paramLabel = "NAME",
            completionCandidates = Names.class,
            converter = Names.class,
            description = "Only for SCRAM-SHA-256, or only for SCRAM-SHA-512 (default: the user's, or both).")
    private String mechanism;

    List<String> get() {
        return mechanism == null ? Users.MECHANISMS : List.of(mechanism);
    }

    /** A new password must not open a way to log in that the user did not have. */
    List<String> forUserWith(List<Users.Credential> credentials) {
        return mechanism == null && !credentials.isEmpty()
                ? credentials.stream().map(Users.Credential::mechanism).toList()
                : get();
    }

    static final class Names implements Iterable<String>, ITypeConverter<String> {
        @Override
        public Iterator<String> iterator() {
            return Users.MECHANISMS.iterator();
        }

        @Override
        public String convert(String text) {
            return Users.MECHANISMS.stream()
                    .filter(text::equalsIgnoreCase)
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "' is not " + String.join(" or ", Users.MECHANISMS)));
        }
    }
}
