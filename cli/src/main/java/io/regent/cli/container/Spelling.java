package io.regent.cli.container;

import io.regent.broker.BrokerConfig;
import io.regent.cli.common.CommandFailure;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Repairs the keys and values that the start script's one rule makes of the variables, whatever image they were written for. */
final class Spelling {

    /** The start script has put the secret, or what the command printed, into the variable of that name. */
    private static final Pattern PLACEHOLDER = Pattern.compile("_\\{(REGENT_SECRET_\\d+|[A-Z_]+_COMMAND)}");

    /** Kubernetes gives every container such variables for each service whose name begins with "kafka". */
    private static final Pattern SERVICE_KEY =
            Pattern.compile("(.*\\.)?(service\\.(host|port(\\..*)?)|port\\.\\d+\\.(tcp|udp)(\\..*)?)");

    private static final String FILE_SUFFIX = ".file";

    private Spelling() {}

    static void repair(Draft draft) {
        Map<String, String> keys = draft.overrides();
        keys.entrySet().removeIf(entry -> isOfAService(entry.getKey(), entry.getValue()));
        keys.keySet().removeAll(Set.of("home", "version"));
        keys.replaceAll((key, value) -> unescaped(key, withoutPlaceholders(draft, key, value)));
        readFiles(draft);
        draft.rename("zookeeper.client.cnxn.socket", "zookeeper.clientCnxnSocket");
        draft.rename("zookeeper.clientcnxnsocket", "zookeeper.clientCnxnSocket");
        restoreListenerNames(draft);
    }

    private static boolean isOfAService(String key, String value) {
        return SERVICE_KEY.matcher(key).matches() || (key.endsWith("port") && value.matches("(tcp|udp)://.*"));
    }

    private static String withoutPlaceholders(Draft draft, String key, String value) {
        return PLACEHOLDER.matcher(value).replaceAll(found -> {
            String name = found.group(1);
            String text = draft.variables().getOrDefault(name, "");
            if (text.isEmpty() && name.endsWith("_COMMAND")) {
                throw new CommandFailure(Draft.variableOf(key) + " contains " + found.group() + ", but " + name
                        + (draft.variables().containsKey(name) ? " printed nothing" : " is not set"));
            }
            return Matcher.quoteReplacement(text);
        });
    }

    /** The other images write the values into a properties file, so people continue lines with a backslash, and write \n in PEM. */
    private static String unescaped(String key, String value) {
        String joined = value.replaceAll("\\\\\\R\\s*", "");
        if (key.endsWith("jaas.config")) {
            // YAML has folded the lines.
            return joined.replace(" \\ ", " ");
        }
        return joined.contains("-----BEGIN ") ? joined.replace("\\n", "\n") : joined;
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
                String variable = Draft.variableOf(key);
                draft.take(variable)
                        .ifPresent(file -> draft.overrides().put(base, ContainerFiles.read(variable, Path.of(file))));
            }
        }
    }

    /** The underscore in a listener's name and the hyphens in a mechanism's have become dots. */
    private static void restoreListenerNames(Draft draft) {
        List<String> prefixes = draft.listeners().stream()
                .map(Draft.Listener::prefix)
                .sorted(Comparator.comparing(String::length).reversed())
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
