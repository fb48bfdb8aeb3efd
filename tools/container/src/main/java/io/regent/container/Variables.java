package io.regent.container;

import com.google.common.base.CharMatcher;
import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the container's environment into keys and values, whatever image it was written for.
 *
 * <p>The suffix {@code _FILE} works for the broker's keys, and for Bitnami's users and passwords. A value may contain a
 * placeholder such as <code>_{HOSTNAME_COMMAND}</code> or <code>_{PORT_COMMAND}</code>, which stands for the output of
 * that command. The variables that Kubernetes sets for a Service named {@code kafka} are ignored.
 */
final class Variables {

    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";

    /** These variables configure the JVM or log4j, or describe another image. */
    private static final Pattern NO_KEY = Pattern.compile(".*_OPTS|KAFKA_(JMX_.*|(TOOLS_)?LOG4J_.*|HOME|VERSION)");

    /** The start script has replaced the command in such a variable by its output. */
    private static final Pattern COMMAND = Pattern.compile("_\\{([A-Z_]+_COMMAND)}");

    /** Kubernetes gives every container such variables for each service whose name begins with "kafka". */
    private static final Pattern SERVICE_KEY =
            Pattern.compile("(.*\\.)?(service\\.(host|port(\\..*)?)|port\\.\\d+\\.(tcp|udp)(\\..*)?)");

    private static final String FILE_SUFFIX = ".file";

    private Variables() {}

    /** An underscore stands for a dot, two stand for an underscore, and three for a hyphen. */
    static String keyOf(String name) {
        return plain(name)
                .substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    /** The inverse of {@link #keyOf}. */
    static String nameOf(String key) {
        return PREFIX
                + key.toUpperCase(Locale.ROOT)
                        .replace("_", "__")
                        .replace("-", "___")
                        .replace('.', '_');
    }

    /** Adds the keys of the variables to the draft. A key that the draft overrides already keeps its value. */
    static void read(Draft draft) {
        Map<String, String> variables = draft.variables();
        for (String name : draft.variablesLike(PREFIX + ".+")) {
            String key = keyOf(name);
            String value = variables.get(name);
            if (NO_KEY.matcher(name).matches() || isOfAService(key, value)) {
                continue;
            }
            if (variables.getOrDefault(plain(name), value).equals(value)) {
                draft.overrides().putIfAbsent(key, unescaped(key, withOutputOfCommands(name, variables)));
            } else {
                draft.noEffect(List.of(name), plain(name) + " overrides it");
            }
        }
        listenOnAdvertisedPorts(draft.overrides());
        readFiles(draft);
        draft.rename("zookeeper.client.cnxn.socket", "zookeeper.clientCnxnSocket");
        draft.rename("zookeeper.clientcnxnsocket", "zookeeper.clientCnxnSocket");
        restoreListenerNames(draft);
    }

    private static String plain(String name) {
        return name.startsWith(BITNAMI_PREFIX) ? PREFIX + name.substring(BITNAMI_PREFIX.length()) : name;
    }

    private static boolean isOfAService(String key, String value) {
        return SERVICE_KEY.matcher(key).matches() || (key.endsWith("port") && value.matches("(tcp|udp)://.*"));
    }

    private static String withOutputOfCommands(String name, Map<String, String> variables) {
        return COMMAND.matcher(variables.get(name)).replaceAll(found -> {
            String command = found.group(1);
            String output = variables.getOrDefault(command, "");
            if (output.isEmpty()) {
                throw new CommandFailure(name + " contains " + found.group() + ", but " + command
                        + (variables.containsKey(command) ? " printed nothing" : " is not set"));
            }
            return Matcher.quoteReplacement(output);
        });
    }

    /**
     * The other images write the values into a properties file, so people continue lines with a backslash, and write \n
     * in PEM.
     */
    private static String unescaped(String key, String value) {
        // A block of YAML ends with a line break, which is not part of the value.
        String joined = CharMatcher.is('\n').trimTrailingFrom(value).replaceAll("\\\\\\R\\s*", "");
        if (key.endsWith("jaas.config")) {
            // YAML has folded the lines.
            return joined.replace(" \\ ", " ");
        }
        return joined.contains("-----BEGIN ") ? joined.replace("\\n", "\n") : joined;
    }

    private static void listenOnAdvertisedPorts(Map<String, String> keys) {
        String advertised = keys.getOrDefault(Draft.ADVERTISED_LISTENERS, "");
        if (keys.getOrDefault(Draft.LISTENERS, "").isEmpty() && !advertised.isEmpty()) {
            keys.put(Draft.LISTENERS, advertised.replaceAll("://[^,]*:", "://:"));
        }
    }

    /** A variable that ends in {@code _FILE} names a file with the value, such as a secret of the engine. */
    private static void readFiles(Draft draft) {
        for (String key : List.copyOf(draft.overrides().keySet())) {
            if (!key.endsWith(FILE_SUFFIX)) {
                continue;
            }
            String base = key.substring(0, key.length() - FILE_SUFFIX.length());
            if (BrokerConfig.definitions().containsKey(base)
                    || base.matches("listener\\.name\\..*|" + Bitnami.LOGIN_KEYS)) {
                String variable = nameOf(key);
                draft.take(variable)
                        .ifPresent(file -> draft.overrides().put(base, ContainerFiles.read(variable, Path.of(file))));
            }
        }
    }

    /**
     * People write single underscores in the names of listeners and SCRAM mechanisms, which {@link #keyOf} turns into
     * dots.
     */
    private static void restoreListenerNames(Draft draft) {
        List<String> prefixes = draft.listeners().stream()
                .map(Draft.Listener::prefix)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        for (String key : List.copyOf(draft.overrides().keySet())) {
            prefixes.stream()
                    .filter(prefix -> key.startsWith(prefix) || key.startsWith(prefix.replaceAll("[_-]", ".")))
                    .findFirst()
                    .ifPresent(prefix -> draft.rename(
                            key,
                            prefix + key.substring(prefix.length()).replaceFirst("^scram\\.sha\\.", "scram-sha-")));
        }
    }
}
