package io.regent.controller.zk.shared;

import io.regent.metadata.Move;
import io.regent.metadata.PlanHead;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the moves of a plan, one chunk at a time, so that other work of the session is not delayed for long. Session's
 * thread only.
 */
public record MovesReader(ZkHandle handle) {
    private static final Logger LOG = LoggerFactory.getLogger(MovesReader.class);

    /** Returns the plan's moves, or an empty list if a chunk is missing or cannot be parsed. */
    public CompletableFuture<List<Move>> read(PlanHead head) {
        return handle.children(PlanZnodes.chunksPath(head.id()))
                .thenCompose(chunks -> chunks.size() < Math.ceilDiv(head.moveCount(), PlanZnodes.MOVES_PER_CHUNK)
                        ? CompletableFuture.completedFuture(List.of())
                        : Calls.pipeline(
                                        PlanZnodes.chunkPaths(head),
                                        1,
                                        path -> handle.read(path).thenApply(MovesReader::moves))
                                .thenApply(all ->
                                        whole(all.stream().flatMap(List::stream).toList(), head)));
    }

    private static List<Move> whole(List<Move> moves, PlanHead head) {
        return moves.stream().map(Move::partition).distinct().count() == head.moveCount() ? moves : List.of();
    }

    private static List<Move> moves(Optional<Znode> chunk) {
        try {
            return chunk.isEmpty()
                    ? List.of()
                    : PlanZnodes.decodeChunk(chunk.get().path(), chunk.get().data());
        } catch (BadZnodeException e) {
            LOG.error("{}. The controller cancels the plan.", e.getMessage());
            return List.of();
        }
    }
}
