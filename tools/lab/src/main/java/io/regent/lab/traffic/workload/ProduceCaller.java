package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** A producer that sends its requests in turn, and notes what is acknowledged. */
final class ProduceCaller implements Caller {
    private final List<ProduceFrame> frames;
    private final short version;
    private final Ledger acknowledged;
    private int sent;
    private long startNanos;

    ProduceCaller(List<ProduceFrame> frames, short version, Ledger acknowledged) {
        this.frames = frames;
        this.version = version;
        this.acknowledged = acknowledged;
    }

    @Override
    public ByteBuffer request(long startNanos) {
        this.startNanos = startNanos;
        sent++;
        return current().next(sent, startNanos);
    }

    private ProduceFrame current() {
        return frames.get(sent % frames.size());
    }

    @Override
    public void read(ByteBuffer response, LongConsumer completed) {
        ProduceFrame frame = current();
        int answered = 0;
        for (var topic :
                new ProduceResponseData(Frames.bodyOf(response, ApiKeys.PRODUCE, version, sent), version).responses()) {
            for (var partition : topic.partitionResponses()) {
                Frames.requireSuccess(ApiKeys.PRODUCE, partition.errorCode());
                acknowledged.add(
                        partition.index(),
                        partition.baseOffset(),
                        frame.recordsInBatch(),
                        frame.checksum(partition.index()));
                answered++;
            }
        }
        if (answered != frame.batches()) {
            throw new CommandFailure("a Produce for " + frame.batches() + " partitions was answered for " + answered);
        }
        completed.accept(startNanos);
    }
}
