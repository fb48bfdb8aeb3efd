package io.regent.cli.replicas;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.regent.admin.common.CommaList;
import io.regent.admin.output.Output;
import io.regent.admin.replicas.Reassignment;
import io.regent.common.Printable;
import io.regent.controller.core.planner.Layout;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The brokers that {@code --brokers} names, for a plan without a cluster. Immutable.
 *
 * @param racks by broker id
 */
record BrokerList(SortedMap<Integer, Optional<String>> racks) {
    private static final Pattern BROKER = Pattern.compile("(\\d+)\\h*(?::\\h*(\\H.*))?");

    static final class Converter implements ITypeConverter<BrokerList> {
        @Override
        public BrokerList convert(String text) {
            SortedMap<Integer, Optional<String>> racks = new TreeMap<>();
            for (String entry : CommaList.parse(text)) {
                if (entry.isEmpty()) {
                    continue;
                }
                Matcher broker = BROKER.matcher(entry);
                Integer id = broker.matches() ? Ints.tryParse(broker.group(1)) : null;
                // Blanks in place of commas would make "1:a 2:b" one broker in the rack "a 2:b".
                if (id == null || entry.matches(".*:.*[\\h;]\\d+:.*")) {
                    throw invalid("'" + entry + "' is not an id, or an id and a rack; write 1,2,3 or 1:a,2:a,3:b");
                }
                if (racks.put(id, Optional.ofNullable(broker.group(2))) != null) {
                    throw invalid("broker " + id + " is named twice");
                }
            }
            if (racks.isEmpty()) {
                throw invalid("it names no broker");
            }
            Set<Integer> withoutRack =
                    Maps.filterValues(racks, Optional::isEmpty).keySet();
            if (!withoutRack.isEmpty() && withoutRack.size() < racks.size()) {
                throw invalid("there is no rack for " + Output.brokers(withoutRack)
                        + "; give one for all brokers or for none");
            }
            return new BrokerList(racks);
        }

        private static TypeConversionException invalid(String reason) {
            return new TypeConversionException(Printable.of(reason));
        }
    }

    /** Brokers that have replicas and are not in this list are drained. All replicas count as in sync. */
    Layout layoutOf(Reassignment current) {
        SortedMap<Integer, Layout.Broker> brokers = new TreeMap<>();
        racks.forEach((id, rack) -> brokers.put(id, new Layout.Broker(rack, Layout.State.LIVE, OptionalLong.empty())));
        Layout.Broker unlisted = new Layout.Broker(Optional.empty(), Layout.State.DRAINED, OptionalLong.empty());
        List<Layout.Partition> partitions = new ArrayList<>();
        for (Reassignment.Entry entry : current.entries()) {
            Replicas replicas = entry.replicas();
            for (int i = 0; i < replicas.size(); i++) {
                brokers.putIfAbsent(replicas.get(i), unlisted);
            }
            partitions.add(new Layout.Partition(
                    entry.partition(), entry.topicId(), replicas, replicas, 1, 0, Optional.empty()));
        }
        return new Layout(brokers, partitions, false);
    }
}
