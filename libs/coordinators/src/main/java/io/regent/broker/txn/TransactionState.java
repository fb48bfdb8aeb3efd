package io.regent.broker.txn;

import java.util.Optional;
import java.util.stream.Stream;

/** The state of a transactional id, with its number in {@code __transaction_state} and Apache Kafka's name for it. */
enum TransactionState {
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    /** The outcome is decided; partitions still need its marker. */
    PREPARE_COMMIT(2, "PrepareCommit"),
    PREPARE_ABORT(3, "PrepareAbort"),
    COMPLETE_COMMIT(4, "CompleteCommit"),
    COMPLETE_ABORT(5, "CompleteAbort");

    private final byte number;
    private final String kafkaName;

    TransactionState(int number, String kafkaName) {
        this.number = (byte) number;
        this.kafkaName = kafkaName;
    }

    byte number() {
        return number;
    }

    String kafkaName() {
        return kafkaName;
    }

    boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    boolean mayFollow(TransactionState before) {
        return switch (this) {
            case EMPTY -> before == EMPTY || before == COMPLETE_COMMIT || before == COMPLETE_ABORT;
            case ONGOING -> !before.isPrepared();
            case PREPARE_COMMIT, PREPARE_ABORT -> before == ONGOING;
            case COMPLETE_COMMIT -> before == PREPARE_COMMIT;
            case COMPLETE_ABORT -> before == PREPARE_ABORT;
        };
    }

    static Optional<TransactionState> of(byte number) {
        return Stream.of(values()).filter(state -> state.number == number).findFirst();
    }

    static Optional<TransactionState> named(String kafkaName) {
        return Stream.of(values())
                .filter(state -> state.kafkaName.equals(kafkaName))
                .findFirst();
    }
}
