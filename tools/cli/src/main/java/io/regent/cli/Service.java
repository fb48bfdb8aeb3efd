package io.regent.cli;

import com.google.common.base.Throwables;
import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.LoggerFactory;

/**
 * What a server does differently as a system service, whose data must last and whose manager restarts it after a
 * failure.
 *
 * @param enabled whether the server is such a service. The units of the Debian package say so with
 *     {@code REGENT_SERVICE=true}.
 */
record Service(boolean enabled) {
    private static final List<Path> TEMPORARY = List.of(Path.of("/tmp"), Path.of("/var/tmp"), Path.of("/dev/shm"));

    /** The server's file is invalid, so a restart would fail in the same way. */
    static final class InvalidFile extends RuntimeException {
        /** EX_CONFIG of sysexits.h. */
        static final int EXIT_CODE = 78;

        private static final long serialVersionUID = 1L;

        private InvalidFile(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    static Service ofThisProcess() {
        return new Service(Boolean.parseBoolean(System.getenv("REGENT_SERVICE")));
    }

    /**
     * @throws InvalidFile in place of the parser's exception, if this is a service and only an operator can remove the
     *     cause
     */
    <T> T parse(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (ConfigException | CommandFailure e) {
            throw enabled && !mayBeTemporary(e) ? new InvalidFile(e) : e;
        }
    }

    /**
     * Parsing asks name servers and config providers, which may be unavailable for a while, as after a power failure.
     */
    private static boolean mayBeTemporary(RuntimeException e) {
        return e.getMessage().contains(AbstractConfig.CONFIG_PROVIDERS_CONFIG + " failed")
                || Throwables.getCausalChain(e).stream().anyMatch(UnknownHostException.class::isInstance);
    }

    /** Kafka's sample file has a log.dirs in /tmp, so a file that was copied from Kafka may lead there. */
    void warnOfTemporary(String key, List<Path> directories) {
        for (Path directory : temporary(directories)) {
            LoggerFactory.getLogger(Service.class)
                    .warn(
                            "{} is in a temporary directory, whose files the system may delete at any time. Move it, and set {}.",
                            directory,
                            key);
        }
    }

    /** Returns none unless this is a service: tests and drills keep their data there on purpose. */
    List<Path> temporary(List<Path> directories) {
        return directories.stream()
                .filter(directory ->
                        enabled && TEMPORARY.stream().map(Service::resolved).anyMatch(resolved(directory)::startsWith))
                .toList();
    }

    /** Follows symbolic links, also if the directory does not exist yet. */
    private static Path resolved(Path directory) {
        try {
            return directory.toFile().getCanonicalFile().toPath();
        } catch (IOException unreadable) {
            return directory.toAbsolutePath().normalize();
        }
    }
}
