package io.regent.metadata.znode;

import io.regent.metadata.ProducerIdBlock;

/** {@code /latest_producer_id_block}: the last allocated block of producer ids. */
public final class ProducerIdBlockZnode {

    public static final String PATH = "/latest_producer_id_block";

    private static final int FORMAT_VERSION = 1;

    private ProducerIdBlockZnode() {}

    public static byte[] encode(ProducerIdBlock block) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("broker", block.brokerId());
            json.writeStringField("block_start", Long.toString(block.first()));
            json.writeStringField("block_end", Long.toString(block.last()));
        });
    }

    /**
     * Reads a block. The znode has no data until the first block is allocated, which gives
     * {@link ProducerIdBlock#NONE}.
     */
    public static ProducerIdBlock decode(byte[] data) throws BadZnodeException {
        if (data == null || data.length == 0) {
            return ProducerIdBlock.NONE;
        }
        Tree tree = Tree.read(PATH, data);
        int brokerId = tree.integer("broker");
        long first = tree.numberInText("block_start");
        long last = tree.numberInText("block_end");
        if (first < 0 || last < first) {
            throw new BadZnodeException(PATH, "it has an invalid block from " + first + " to " + last);
        }
        return new ProducerIdBlock(brokerId, first, last);
    }
}
