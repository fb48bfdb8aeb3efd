package io.regent.controller.zk.store;

import io.regent.controller.core.decision.Write;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;

/**
 * JIT warm-up for commits: serializes a commit and parses its response in memory, without sending anything, so that the
 * JIT compiles this code before the first election. Stateless; any thread.
 */
public final class CommitWarmup {

    private static final String TAG = "commit";

    private CommitWarmup() {}

    /** Does nothing for writes that need a lookup first. */
    public static void write(List<Write> writes) {
        if (writes.isEmpty() || WriteExpansion.isNeeded(writes)) {
            return;
        }
        List<Op> ops = new ArrayList<>(writes.size() + 1);
        ops.add(Op.check(ControllerEpochZnode.PATH, 0));
        // As in the commit that replaces a dead controller.
        ops.add(Op.delete(ControllerZnode.PATH, 0));
        ops.addAll(WriteExpansion.direct(writes));
        MultiResponse response = new MultiResponse();
        ops.forEach(op -> response.add(result(op)));
        try {
            write(new MultiOperationRecord(ops));
            byte[] bytes = write(response);
            new MultiResponse().deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(bytes)), TAG);
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory streams do not fail", e);
        }
    }

    private static OpResult result(Op op) {
        return switch (op.getType()) {
            case OpCode.check -> new OpResult.CheckResult();
            case OpCode.create -> new OpResult.CreateResult(op.getPath());
            case OpCode.delete -> new OpResult.DeleteResult();
            default -> new OpResult.SetDataResult(new Stat());
        };
    }

    private static byte[] write(Record written) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        written.serialize(BinaryOutputArchive.getArchive(bytes), TAG);
        return bytes.toByteArray();
    }
}
