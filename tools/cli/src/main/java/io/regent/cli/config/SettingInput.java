package io.regent.cli.config;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.admin.config.SecretKeys;
import io.regent.broker.config.PropertiesFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads settings from arguments and files. Its errors quote nothing that may be a password. Stateless. */
final class SettingInput {
    private static final Pattern KEY = Pattern.compile("[\\w.$-]+");

    /** Several settings in one argument, as Kafka's tool takes them. */
    private static final Pattern FURTHER_SETTING = Pattern.compile(",\\s*[a-z]+(\\.[\\w-]+)+=");

    private SettingInput() {}

    static void requireKeys(List<String> words) {
        if (!words.stream().allMatch(KEY.asMatchPredicate())) {
            throw new CommandFailure("give each key as an argument of its own, without a value");
        }
    }

    static Map<String, String> ofArguments(List<String> words, boolean areLoggers) {
        Map<String, String> settings = new TreeMap<>();
        for (String word : words) {
            String[] parts = word.split("=", 2);
            if (parts.length < 2 || !KEY.matcher(parts[0]).matches()) {
                throw new CommandFailure(
                        "setting " + (settings.size() + 1) + " is not KEY=VALUE; write no blanks around =");
            }
            if (!areLoggers && SecretKeys.isSecret(parts[0])) {
                throw new CommandFailure(
                        parts[0]
                                + " is secret, and other users can read a command's arguments; put the line into a file for --file, or pipe it to --file -");
            }
            if (FURTHER_SETTING.matcher(parts[1]).find()) {
                throw new CommandFailure(
                        "the value of " + parts[0]
                                + " seems to hold another setting; separate settings by blanks, or use --file if it is one value");
            }
            add(settings, parts[0], parts[1]);
        }
        return settings;
    }

    static Map<String, String> ofFile(Path file, Consumer<String> warn) {
        PropertiesFile read = InputFile.properties(file, PropertiesFile::readSkippingMarks);
        if (read.values().isEmpty()) {
            throw new CommandFailure(read.withWarnings(PropertiesFile.nameOf(file) + " has no settings"));
        }
        // A bare password, or the next line of a PEM value or a JAAS entry, is read as a key.
        if (!read.values().entrySet().stream().allMatch(line -> isSetting(line.getKey(), line.getValue()))) {
            throw new CommandFailure(PropertiesFile.nameOf(file)
                    + " has a line that is not KEY=VALUE; to continue a value, end its line with a backslash");
        }
        read.warnings().forEach(warn);
        return read.values();
    }

    private static boolean isSetting(String key, String value) {
        return SecretKeys.isDefined(key)
                || key.equals("root")
                || (KEY.matcher(key).matches() && key.contains(".") && !value.isEmpty());
    }

    static void add(Map<String, String> settings, String key, String value) {
        if (settings.put(key, value) != null) {
            throw new CommandFailure(key + " is given more than once");
        }
    }
}
