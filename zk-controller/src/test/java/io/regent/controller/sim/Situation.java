package io.regent.controller.sim;

/** What the default seeds must reach, besides each {@link PlanEvent}. */
enum Situation {
    REGENT_FOLLOWS_KAFKAS_TERM,
    KAFKA_FOLLOWS_REGENTS_TERM,
    ISR_WRITTEN_BY_LEADER,
    READ_BELOW_MIN_ISR,
    RECORD_RETRIED,
    LEADER_ELECTED_AFTER_THE_WAIT,
    COMPLETE_LOG_PREFERRED_TO_DAMAGED_ISR,
    COPY_EXITED,
    BROKER_DISABLED_FOR_LONG,
    QUERY_DENIED
}
