package io.regent.metadata.znode;

import io.regent.metadata.Move;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code /regent/plan}, the head of the plan, and {@code /regent/moves/ID/N}, its moves in chunks. The chunks are
 * written first and never change; the controller deletes them when the plan ends.
 */
public final class PlanZnodes {
    public static final String HEAD = "/regent/plan";

    /** The parent of each plan's chunks. */
    public static final String MOVES = "/regent/moves";

    /** Part of the format. A chunk fits a znode even with the longest topic names and 20 replicas. */
    public static final int MOVES_PER_CHUNK = 1_000;

    private static final int FORMAT_VERSION = 1;

    private static final Pattern ID = Pattern.compile("[\\w-]{1,64}");
    private static final Set<String> HEAD_FIELDS = Stream.concat(
                    Stream.of(
                            "version",
                            "id",
                            "origin",
                            "created",
                            "moves",
                            "emptied",
                            "command",
                            "bytes_per_second",
                            "moves_per_broker",
                            "continues"),
                    Stream.of(PlanHead.Risk.values()).map(PlanZnodes::fieldOf))
            .collect(Collectors.toUnmodifiableSet());

    private PlanZnodes() {}

    public static String chunksPath(String planId) {
        return MOVES + "/" + planId;
    }

    /** The paths of the plan's chunks, in order. */
    public static List<String> chunkPaths(PlanHead head) {
        return IntStream.range(0, Math.ceilDiv(head.moveCount(), MOVES_PER_CHUNK))
                .mapToObj(number -> chunksPath(head.id()) + "/" + number)
                .toList();
    }

    public static byte[] encode(PlanHead head) {
        return Json.object(fields(head));
    }

    /** Changes the head of the stored plan, and keeps the fields that this release does not know. */
    public static byte[] rewrite(byte[] stored, PlanHead head) {
        try {
            decodeHead(stored);
        } catch (BadZnodeException absentOrInvalid) {
            return encode(head);
        }
        return Json.rewrite(stored, HEAD_FIELDS, fields(head));
    }

    private static Json.Writing fields(PlanHead head) {
        return json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeStringField("id", head.id());
            JsonFields.write(json, "origin", head.origin());
            json.writeNumberField("created", head.createdMs());
            json.writeNumberField("moves", head.moveCount());
            JsonFields.write(json, "emptied", Replicas.of(head.emptied()));
            JsonFields.write(json, "command", head.command());
            JsonFields.write(json, "bytes_per_second", head.bytesPerSecond());
            json.writeNumberField("moves_per_broker", head.movesPerBroker());
            for (PlanHead.Risk risk : head.accepted()) {
                json.writeBooleanField(fieldOf(risk), true);
            }
            JsonFields.write(json, "continues", head.continues());
        };
    }

    public static PlanHead decodeHead(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(HEAD, data, FORMAT_VERSION);
        if (!ID.matcher(tree.text("id")).matches()) {
            throw tree.bad("id", "must have 1 to 64 letters, digits and dashes");
        }
        if (tree.integer("moves_per_broker") == 0) {
            throw tree.bad("moves_per_broker", "is 0");
        }
        if (tree.optionalNumber("bytes_per_second").orElse(1) == 0) {
            throw tree.bad("bytes_per_second", "is 0");
        }
        Set<PlanHead.Risk> accepted = EnumSet.noneOf(PlanHead.Risk.class);
        for (PlanHead.Risk risk : PlanHead.Risk.values()) {
            if (tree.optionalFlag(fieldOf(risk))) {
                accepted.add(risk);
            }
        }
        return new PlanHead(
                tree.text("id"),
                tree.constant("origin", PlanHead.Origin.class),
                tree.number("created"),
                tree.integer("moves"),
                tree.ids("emptied"),
                tree.constant("command", PlanHead.Command.class),
                tree.optionalNumber("bytes_per_second"),
                tree.integer("moves_per_broker"),
                accepted,
                tree.optionalText("continues"));
    }

    private static String fieldOf(PlanHead.Risk risk) {
        return "accepts_" + risk.name().toLowerCase(Locale.ROOT);
    }

    public static byte[] encodeChunk(List<Move> moves) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "moves", moves, move -> {
                JsonFields.write(json, move.partition());
                if (move.topicId().isPresent()) {
                    json.writeStringField("topic_id", move.topicId().toString());
                }
                JsonFields.write(json, "from", move.from());
                JsonFields.write(json, "to", move.to());
                json.writeNumberField("bytes", move.bytes());
            });
        });
    }

    public static List<Move> decodeChunk(String path, byte[] data) throws BadZnodeException {
        List<Move> moves = new ArrayList<>();
        for (Tree move : Tree.read(path, data, FORMAT_VERSION).objects("moves")) {
            TopicId id = move.has("topic_id") ? move.parsed("topic_id", TopicId::parse) : TopicId.NONE;
            moves.add(new Move(move.partition(), id, move.replicas("from"), move.replicas("to"), move.number("bytes")));
        }
        return moves;
    }
}
