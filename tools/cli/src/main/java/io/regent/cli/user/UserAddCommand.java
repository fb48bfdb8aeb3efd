package io.regent.cli.user;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.users.Users;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.Outcomes;
import io.regent.common.ScramCredentials;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent user add}. */
@Command(name = "add", description = "Add a user, or change a user's password.")
final class UserAddCommand implements Runnable {

    @Parameters(paramLabel = "NAME", description = "The name with which the user logs in, without \"User:\".")
    private String name;

    @Mixin
    private PasswordOption password;

    @Mixin
    private MechanismOption mechanisms;

    @Option(
            names = "--iterations",
            paramLabel = "N",
            description = "How often the password is hashed, from 4096 (default) to 16384.")
    private int iterations = ScramCredentials.MIN_ITERATIONS;

    @Mixin
    private ClientOptions options;

    @Mixin
    private UserOptions access;

    @Override
    public void run() {
        // The name becomes that of a znode.
        if (name.isBlank() || name.equals(".") || name.equals("..")) {
            throw new CommandFailure("'" + name + "' cannot be the name of a user");
        }
        CommandFailure.requireWithin(
                "--iterations", iterations, ScramCredentials.MIN_ITERATIONS, ScramCredentials.MAX_ITERATIONS);
        String secret = password.read(name);
        try (Users users = access.open(options, true)) {
            List<Users.Credential> before = users.list().getOrDefault(name, List.of());
            users.set(name, mechanisms.get(), secret, iterations);
            Outcomes outcomes = new Outcomes("users");
            outcomes.add(
                    name,
                    before.isEmpty() ? "added" : "changed",
                    (before.isEmpty() ? "Added user " : "Changed the password of user ") + name + " for "
                            + String.join(" and ", mechanisms.get()) + ".",
                    Map.of("mechanisms", mechanisms.get()));
            outcomes.print(options);
            before.stream()
                    .filter(kept -> !mechanisms.get().contains(kept.mechanism()))
                    .forEach(kept -> options.warn("the previous password still works with " + kept.mechanism()));
        }
    }
}
