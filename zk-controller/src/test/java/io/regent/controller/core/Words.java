package io.regent.controller.core;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A line of a scenario file: words, of which some are {@code key=value}. */
public final class Words {

    private final String line;
    private final List<String> plain = new ArrayList<>();
    private final Map<String, String> named = new HashMap<>();
    private final Set<String> read = new HashSet<>();

    public Words(String line) {
        this.line = line;
        for (String word : line.trim().split("\\s+", -1)) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                named.put(word.substring(0, equals), word.substring(equals + 1));
            } else {
                plain.add(word);
            }
        }
    }

    public String first() {
        return plain.get(0);
    }

    public String second() {
        return plain.get(1);
    }

    public List<String> rest() {
        return plain.subList(1, plain.size());
    }

    public boolean contains(String word) {
        return plain.contains(word);
    }

    public boolean has(String key) {
        return named.containsKey(key);
    }

    public String text(String key) {
        read.add(key);
        String value = named.get(key);
        if (value == null) {
            throw new IllegalArgumentException("'" + line + "' lacks " + key + "=");
        }
        return value;
    }

    public int number(String key, int otherwise) {
        return has(key) ? Integer.parseInt(text(key)) : otherwise;
    }

    Replicas replicas(String key) {
        return Replicas.of(ids(text(key)));
    }

    /** Lists of ids: {@code 1,2;2,3}. */
    List<List<Integer>> lists(String key) {
        return Arrays.stream(text(key).split(";", -1)).map(Words::ids).toList();
    }

    /** The {@code key=value} words that no other method has read. */
    public Map<String, String> others() {
        Map<String, String> others = new HashMap<>(named);
        others.keySet().removeAll(read);
        return others;
    }

    /** The {@code key=value} words whose key is a partition; the values are replicas. */
    SortedMap<PartitionId, Replicas> targets() {
        SortedMap<PartitionId, Replicas> targets = new TreeMap<>();
        named.forEach((partition, ids) -> {
            if (partition.contains("-")) {
                targets.put(partition(partition), Replicas.of(ids(ids)));
            }
        });
        return targets;
    }

    public static List<Integer> ids(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(Integer::valueOf).toList();
    }

    /** {@code orders-3}; {@code orders--3} has the invalid partition number -3. */
    static PartitionId partition(String text) {
        int last = text.lastIndexOf('-');
        int dash = text.charAt(last - 1) == '-' ? last - 1 : last;
        return new PartitionId(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
    }

    /** Partitions as a client names them; their numbers may be invalid. */
    static SortedSet<PartitionId> named(List<String> texts) {
        return texts.stream().map(Words::partition).collect(Collectors.toCollection(TreeSet::new));
    }

    static PartitionSet partitions(List<String> texts) {
        return PartitionSet.of(texts.stream().map(Words::partition).toList());
    }

    @Override
    public String toString() {
        return line;
    }
}
