package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;

/**
 * {@code /regent/progress}: the progress and status of the last plan that a controller has begun. Only the controller
 * writes it.
 */
public final class PlanProgressZnode {
    public static final String PATH = "/regent/progress";

    private static final int FORMAT_VERSION = 1;

    private PlanProgressZnode() {}

    public static byte[] encode(PlanProgress progress) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeStringField("plan", progress.planId());
            json.writeStringField(
                    "settled",
                    Base64.getEncoder().encodeToString(progress.settled().toByteArray()));
            JsonFields.write(json, "prepared", Replicas.of(progress.prepared()));
            JsonFields.write(json, "started", Replicas.of(progress.started()));
            write(json, progress.status());
        });
    }

    private static void write(JsonGenerator json, PlanStatus status) throws IOException {
        JsonFields.write(json, "phase", status.phase());
        json.writeNumberField("done", status.done());
        json.writeNumberField("skipped", status.skipped());
        JsonFields.writeObjects(json, "first_skipped", status.firstSkipped(), skipped -> {
            JsonFields.write(json, skipped.partition());
            json.writeStringField("reason", skipped.reason());
        });
        json.writeNumberField("running_count", status.runningCount());
        JsonFields.writeObjects(json, "running", status.running(), move -> {
            JsonFields.write(json, move.partition());
            JsonFields.write(json, "from", move.from());
            JsonFields.write(json, "to", move.to());
            if (move.leader() != PartitionState.NO_LEADER) {
                json.writeNumberField("leader", move.leader());
            }
            json.writeNumberField("bytes_done", move.bytesDone());
            json.writeNumberField("bytes_total", move.bytesTotal());
            JsonFields.write(json, "obstacle", move.obstacle());
        });
        JsonFields.writeObjects(json, "waiting", status.waiting(), waiting -> {
            json.writeStringField("reason", waiting.reason());
            json.writeNumberField("moves", waiting.moves());
            JsonFields.write(json, waiting.example());
        });
        PlanStatus.Transfer transfer = status.transfer();
        json.writeNumberField("bytes_settled", transfer.bytesSettled());
        json.writeNumberField("bytes_done", transfer.bytesDone());
        json.writeNumberField("bytes_total", transfer.bytesTotal());
        json.writeNumberField("bytes_per_second", transfer.bytesPerSecond());
        JsonFields.write(json, "seconds_left", transfer.secondsLeft());
        JsonFields.writeTexts(json, "notes", status.notes());
        if (status.isStuck()) {
            json.writeBooleanField("stuck", true);
        }
        if (!status.awaited().isEmpty()) {
            JsonFields.write(json, "awaited", Replicas.of(status.awaited()));
        }
    }

    public static PlanProgress decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data, FORMAT_VERSION);
        BitSet settled = tree.parsed(
                "settled", text -> BitSet.valueOf(Base64.getDecoder().decode(text)));
        return new PlanProgress(tree.text("plan"), settled, tree.ids("prepared"), tree.ids("started"), status(tree));
    }

    private static PlanStatus status(Tree tree) throws BadZnodeException {
        List<PlanStatus.Skipped> skipped = new ArrayList<>();
        for (Tree each : tree.objects("first_skipped")) {
            skipped.add(new PlanStatus.Skipped(each.partition(), each.text("reason")));
        }
        List<PlanStatus.Running> running = new ArrayList<>();
        for (Tree each : tree.objects("running")) {
            int leader = each.has("leader") ? each.integer("leader") : PartitionState.NO_LEADER;
            running.add(new PlanStatus.Running(
                    each.partition(),
                    each.replicas("from"),
                    each.replicas("to"),
                    leader,
                    each.number("bytes_done"),
                    each.number("bytes_total"),
                    each.optionalText("obstacle")));
        }
        List<PlanStatus.Waiting> waiting = new ArrayList<>();
        for (Tree each : tree.objects("waiting")) {
            waiting.add(new PlanStatus.Waiting(each.text("reason"), each.integer("moves"), each.partition()));
        }
        PlanStatus.Transfer transfer = new PlanStatus.Transfer(
                tree.number("bytes_settled"),
                tree.number("bytes_done"),
                tree.number("bytes_total"),
                tree.number("bytes_per_second"),
                tree.optionalNumber("seconds_left"));
        return new PlanStatus(
                tree.constant("phase", PlanStatus.Phase.class),
                tree.integer("done"),
                tree.integer("skipped"),
                skipped,
                tree.integer("running_count"),
                running,
                waiting,
                transfer,
                tree.texts("notes"),
                tree.optionalFlag("stuck"),
                tree.has("awaited") ? tree.ids("awaited") : new TreeSet<>());
    }
}
