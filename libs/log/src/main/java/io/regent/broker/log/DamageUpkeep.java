package io.regent.broker.log;

import io.regent.broker.log.files.DamageNotes;
import java.io.IOException;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what follows from a change of a log's {@link LogDamage}: rolls a damaged active segment, derives again what
 * damage had hidden, stores the notes, and notifies the listeners. It runs in the background, since readers find
 * damage.
 */
final class DamageUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(DamageUpkeep.class);

    private final SegmentStore store;
    private final LogDamage damage;
    private final LogMaintenance maintenance;
    private final LogEnvironment environment;
    private DamageNotes stored = DamageNotes.NONE;

    DamageUpkeep(SegmentStore store, LogDamage damage, LogMaintenance maintenance, LogEnvironment environment) {
        this.store = store;
        this.damage = damage;
        this.maintenance = maintenance;
        this.environment = environment;
    }

    /** Takes the notes that the log was opened with. */
    synchronized void loaded(DamageNotes notes) {
        stored = notes;
    }

    synchronized void run() {
        if (!store.status().isReadable()) {
            return;
        }
        try {
            store.status().onDisk("handling damage", this::adaptLog);
        } catch (KafkaStorageException e) {
            LOG.warn("Cannot record the damage of {}: {}", store.topicPartition(), e.getMessage());
        }
        environment.damageListeners().forEach(listener -> listener.accept(store.topicPartition()));
    }

    /** Runs at once, and returns whether the stored notes doubt the transaction indexes from this offset on. */
    synchronized boolean storesDoubtFrom(long offset) {
        run();
        return stored.doubtfulTransactions().orElse(Long.MAX_VALUE) <= offset;
    }

    private void adaptLog() throws IOException {
        DamageNotes notes;
        synchronized (store.lock()) {
            store.status().requireOpen();
            if (!damage.lostIn(store.active()).isEmpty()) {
                // Recovery trusts a rolled segment, and would have to read across the damage in an active one.
                maintenance.roll(OptionalLong.empty());
            }
            maintenance.completeProducers();
            notes = damage.notes();
        }
        if (!notes.equals(stored) && store.space().tryWrite(() -> notes.writeTo(store.dir()))) {
            stored = notes;
        }
        damage.doubt()
                .filter(doubt -> !damage.hasLostRecordsFrom(doubt.firstOffset()))
                .ifPresent(doubt -> damage.addScanRequest(doubt.firstOffset(), doubt.endOffset()));
    }
}
