/**
 * The randomized tests of real brokers. {@code RandomizedIT} asks whether records survive. Its model: an offset that
 * was acknowledged with {@code acks=all}, or by a broker of Regent's with {@code acks=1}, or was shown to any reader,
 * is committed and has one record forever; and a valid send succeeds in the end.
 *
 * <p>{@code Setup} draws the settings and {@code Rounds} the faults. Both depend only on the seed. A {@code Run}
 * applies the faults while the clients of its {@code Traffic} report to a {@code Ledger}, which holds the model. The
 * first violation reaches the {@code Journal} and ends the run.
 *
 * <p>{@code BadMachines} adds wrong clocks, power cuts of one machine or of all, and long absences. Their damage can
 * stay hidden on a follower, so at the end each replica leads in turn, and all must give the same {@code Answers}.
 * Throughout the run, a {@code SpotReader} takes small pieces from random offsets of each replica.
 *
 * <p>{@code NetworkCuts} draws rounds in which the {@code RemoteClients} lose their connections, and the requests that
 * were under way reach the broker later. Each transaction must still end as a whole, and as its writer has decided.
 *
 * <p>{@code AvailabilityIT} asks whether the cluster works. {@code BadLuck} draws events that lead from one
 * {@code Situation} to the next, and an {@code UnluckyCluster} applies them. The situation is the model: it says which
 * partitions must work. An {@code Inspection} tries them after each event, and collects all {@code Violations}.
 *
 * <p>No check depends on speed. Clients retry without a limit, and an operator's request may fail or take effect late.
 * Progress is required within minutes, and by {@code RandomizedIT} only while no fault is active.
 */
package io.regent.it.random;
