package io.regent.metadata;

/**
 * An operator's statement that a broker which is down will not return. Immutable.
 *
 * <p>It is about one absence of the broker, so it lapses by itself when the id registers again. Otherwise a mark that
 * nobody has removed would cost the id's next owner its records at its first restart. It also lapses after a term of
 * Kafka's controller, which records no registrations.
 *
 * @param brokerEpoch of the broker's last registration, or 0 if no controller has recorded one
 * @param otherTerms the {@link KnownBrokers#otherTerms} at the time of the statement
 */
public record Abandonment(long brokerEpoch, int otherTerms) {

    /** Returns the statement about the present absence of this broker. */
    public static Abandonment of(int brokerId, KnownBrokers known) {
        return new Abandonment(
                known.entry(brokerId).map(KnownBrokers.Entry::epoch).orElse(0L), known.otherTerms());
    }

    /** Whether the record shows that the id cannot have registered since the statement. */
    public boolean holds(int brokerId, KnownBrokers known) {
        return equals(of(brokerId, known));
    }

    /** Whether the record shows a later registration of the id. */
    public boolean isSuperseded(int brokerId, KnownBrokers known) {
        return of(brokerId, known).brokerEpoch() > brokerEpoch;
    }

    /** Returns the end of a message about a wait for these brokers, which names the command that abandons them. */
    public static String advice(Replicas brokers) {
        String ids =
                String.join(",", brokers.stream().mapToObj(Integer::toString).toList());
        return "if " + (brokers.size() == 1 ? "broker " : "brokers ") + ids + " will not return, run \"regent abandon "
                + ids + "\"";
    }
}
