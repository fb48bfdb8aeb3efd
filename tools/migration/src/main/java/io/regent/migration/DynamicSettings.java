package io.regent.migration;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;

/**
 * The dynamic settings that one node finds in the metadata. Immutable.
 *
 * <p>A controller of Kafka 4, and a broker without a current snapshot (KAFKA-20890), start with the values of their
 * file, and then treat all dynamic settings as one change at run time. Kafka rejects a change that more than doubles or
 * halves a number of threads, or that alters the fixed settings of an open listener. It then applies none of the
 * settings, not even the retention time. So the file must already have these values.
 */
public record DynamicSettings(Map<String, String> defaults, Map<String, String> own) {
    private static final Pattern THREAD_COUNT = Pattern.compile("(listener\\.name\\.[^.]+\\.)?num\\.network\\.threads"
            + "|(num\\.io|background|log\\.cleaner)\\.threads"
            + "|num\\.replica\\.fetchers|num\\.recovery\\.threads\\.per\\.data\\.dir");

    private static final Pattern FIXED_IN_LISTENER =
            Pattern.compile("listener\\.name\\.[^.]+\\.(?!max\\.connection).+");

    public static DynamicSettings of(Snapshot snapshot, int node) {
        Map<String, Map<String, String>> brokers = byOwner(snapshot, ConfigResource.Type.BROKER.id());
        return new DynamicSettings(
                brokers.getOrDefault("", Map.of()), brokers.getOrDefault(Integer.toString(node), Map.of()));
    }

    /** The settings of all resources of one type, sorted by the resource's name. */
    static Map<String, Map<String, String>> byOwner(Snapshot snapshot, byte type) {
        return snapshot.all(ConfigRecord.class)
                .filter(setting -> setting.resourceType() == type)
                .collect(Collectors.groupingBy(
                        ConfigRecord::resourceName,
                        TreeMap::new,
                        Collectors.toMap(ConfigRecord::name, ConfigRecord::value)));
    }

    Map<String, String> inForce() {
        Map<String, String> settings = new TreeMap<>(defaults);
        settings.putAll(own);
        return settings;
    }

    /** @param listenerSettings see {@link MetadataRecords#listenerSettings} */
    public Map<String, String> neededInFile(Map<String, String> listenerSettings) {
        Map<String, String> settings = new TreeMap<>(listenerSettings);
        settings.putAll(
                Maps.filterKeys(own, key -> FIXED_IN_LISTENER.matcher(key).matches()));
        settings.putAll(Maps.filterKeys(inForce(), DynamicSettings::isThreadCount));
        return settings;
    }

    /** Whether the key is a number of threads that Kafka cannot change in one step from one value to the other. */
    static boolean isTooFar(String key, String inFile, String dynamic) {
        try {
            long from = Integer.parseInt(inFile.strip());
            long to = Integer.parseInt(dynamic.strip());
            return isThreadCount(key) && (to < from / 2 || to > from * 2);
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static boolean isThreadCount(String key) {
        return THREAD_COUNT.matcher(key).matches();
    }
}
