package io.regent.metadata.znode;

import io.regent.metadata.SilenceDay;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * {@code /regent/silence-days/2026-03-01_5}: what node 5 has measured on that day. Only that node writes it.
 *
 * @param session the writer's ZooKeeper session. While that owns the node's registration, the node is still watching
 * @param restMs the writer's time from a response to the next heartbeat
 */
public record SilenceDayZnode(long session, long writtenMs, long restMs, SilenceDay day) {
    public static final String PARENT = "/regent/silence-days";
    private static final int FORMAT_VERSION = 1;

    public record Name(LocalDate date, int node) {
        public static Name at(long timeOfDayMs, int node) {
            return new Name(LocalDate.ofInstant(Instant.ofEpochMilli(timeOfDayMs), ZoneOffset.UTC), node);
        }

        public String path() {
            return PARENT + "/" + date + "_" + node;
        }
    }

    /** Skips children that stand for something else. */
    public static List<Name> names(Collection<String> children) {
        return children.stream().sorted().flatMap(child -> name(child).stream()).toList();
    }

    private static Optional<Name> name(String child) {
        String[] parts = child.split("_", -1);
        try {
            return Optional.of(new Name(LocalDate.parse(parts[0]), Integer.parseInt(parts[parts.length - 1])))
                    .filter(name -> name.path().equals(PARENT + "/" + child));
        } catch (DateTimeParseException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    public byte[] encode() {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("session", session);
            json.writeNumberField("written", writtenMs);
            json.writeNumberField("rest", restMs);
            json.writeBooleanField("truncated", day.truncated());
            JsonFields.writeObjects(json, "peers", new TreeMap<>(day.peers()).entrySet(), peer -> {
                json.writeNumberField("id", peer.getKey());
                json.writeNumberField("watched", peer.getValue().watchedMs());
                json.writeNumberField("longest", peer.getValue().longestMs());
            });
            JsonFields.writeObjects(json, "silences", day.silences(), silence -> {
                json.writeNumberField("id", silence.peer());
                json.writeNumberField("start", silence.startMs());
                json.writeNumberField("length", silence.lengthMs());
                json.writeNumberField("reported", silence.reportedMs());
                json.writeNumberField("witnesses", silence.witnesses());
                json.writeBooleanField("returned", silence.returned());
            });
        });
    }

    public static SilenceDayZnode decode(String path, byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(path, data, FORMAT_VERSION);
        Map<Integer, SilenceDay.Peer> peers = new TreeMap<>();
        for (Tree each : tree.objects("peers")) {
            peers.put(each.integer("id"), new SilenceDay.Peer(each.number("watched"), each.number("longest")));
        }
        List<SilenceDay.Silence> silences = new ArrayList<>();
        for (Tree each : tree.objects("silences")) {
            silences.add(new SilenceDay.Silence(
                    each.integer("id"),
                    each.number("start"),
                    each.number("length"),
                    each.number("reported"),
                    each.integer("witnesses", 0),
                    each.flag("returned")));
        }
        return new SilenceDayZnode(
                tree.number("session"),
                tree.number("written"),
                tree.number("rest"),
                new SilenceDay(peers, silences, tree.flag("truncated")));
    }
}
