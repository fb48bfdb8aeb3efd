package io.regent.broker.txn;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;

/** One broker's replica of {@code __transaction_state}, which has a single partition here. */
final class SimStateReplica {
    record Entry(int epoch, String id, Optional<TransactionMetadata> state) {}

    final List<Entry> log = new ArrayList<>();
    /** How far each follower has come, as this leader knows. */
    final Map<Integer, Integer> fetched = new HashMap<>();

    boolean leads;
    int epoch = -1;
    int ledSince;
    int highWatermark;

    /** @return whether the role is a new one */
    boolean take(boolean leader, int newEpoch) {
        if (newEpoch <= epoch) {
            return false;
        }
        if (leader && !leads) {
            ledSince = newEpoch;
        }
        leads = leader;
        epoch = newEpoch;
        fetched.clear();
        return true;
    }

    void append(MemoryRecords records) {
        for (Record entry : records.records()) {
            String id = StateRecords.id(entry.key());
            log.add(new Entry(
                    epoch,
                    id,
                    entry.hasValue()
                            ? Optional.of(StateRecords.value(entry.value(), entry.headers()))
                            : Optional.empty()));
        }
    }

    /** Follows the leader: drops what it does not have, and copies a few records. */
    void fetch(int self, SimStateReplica leader, int most) {
        while (!log.isEmpty()
                && (log.size() > leader.log.size() || log.getLast().epoch != leader.log.get(log.size() - 1).epoch)) {
            log.removeLast();
        }
        leader.fetched.put(self, log.size());
        for (int copied = 0; copied < most && log.size() < leader.log.size(); copied++) {
            log.add(leader.log.get(log.size()));
        }
        highWatermark = Math.min(leader.highWatermark, log.size());
    }

    /** @return whether it rose */
    boolean raiseHighWatermark(int self, Set<Integer> isr) {
        int lowest = log.size();
        for (int member : isr) {
            lowest = member == self ? lowest : Math.min(lowest, fetched.getOrDefault(member, 0));
        }
        boolean rises = lowest > highWatermark;
        highWatermark = Math.max(highWatermark, lowest);
        return rises;
    }

    Map<String, TransactionMetadata> read() {
        Map<String, TransactionMetadata> ids = new LinkedHashMap<>();
        for (Entry entry : log) {
            entry.state.ifPresentOrElse(state -> ids.put(entry.id, state), () -> ids.remove(entry.id));
        }
        return ids;
    }
}
