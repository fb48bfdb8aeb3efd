package io.regent.controller.core.event;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Operations;

/**
 * What ZooKeeper holds for a new term about earlier ones, besides the image. Another controller may have changed
 * partition states since any of it was written. Immutable.
 *
 * @param operations what controllers have stored of them: neither marks nor a head
 * @param isWritable whether the znode of the known brokers exists, so that the term can keep it current
 */
public record StoredHistory(
        KnownBrokers knownBrokers, Operations operations, EpochFloors epochFloors, boolean isWritable) {

    /** Nothing is known, and nothing is stored. */
    public static final StoredHistory NONE =
            new StoredHistory(KnownBrokers.NONE, Operations.NONE, EpochFloors.NONE, false);

    /** The image with the known brokers, the epoch floors and the progress of the plan. */
    public ClusterImage addTo(ClusterImage loaded) {
        ImageEditor editor =
                loaded.edit().loadKnownBrokers(knownBrokers, isWritable).setEpochFloors(epochFloors);
        editor.setOperations(operations
                .withMarks(loaded.marks())
                .withHead(loaded.operations().head()));
        return editor.image();
    }
}
