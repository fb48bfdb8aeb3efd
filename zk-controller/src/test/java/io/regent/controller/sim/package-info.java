/**
 * The simulator runs random histories of whole clusters on virtual time. Begin with {@code Simulation}.
 *
 * <p>The controller is real, from its registration to its outboxes, and so are the fences and the failure detectors. A
 * cut separates any two sets of nodes, and drops or refuses in one direction or both. {@code ZkSessionContract} holds
 * the real and the simulated ZooKeeper to the same tests.
 *
 * <p>The simulator judges the promises of docs/reference/guarantees.md by the world's znodes, logs and messages, and
 * not by the controller's image. Since a controller's knowledge lags, a write may rest on any fact of its last four
 * connected seconds. The package {@code sim.check} has further rules that hold throughout a run.
 *
 * <p>Each seed has three histories. The first checks promise (e) with one lasting cut. In the second, planned changes
 * meet faults once a leader is asked. The third is long, and has many overlapping faults and requests. The cluster must
 * then recover from them, from a power cut, from a misconfigured node, and by healing from the loss of two of its six
 * brokers.
 *
 * <p>A killed process keeps its page cache and its storage id. A power cut or a new disk changes the id, and a volume
 * that is detached by force loses its unflushed records under the same id. Regent's leaders flush before they commit
 * while Kafka would wait for a follower. {@code DiskChecks} checks in all histories that a record is lost only if every
 * disk that had to keep it was destroyed, and lists the conditions. {@code LostPowerTest} shows that this check fails
 * without the storage ids, and without the flush.
 *
 * <p>All histories check promise (f), that a record survives which a Regent leader has acknowledged with
 * {@code acks=1}. {@code AcksOneChecks} has the exceptions. {@code PlannedChangeTest} makes each kind of change in a
 * healthy cluster, and shows that the check fails if the leader responds at once. It also shows that an unfit successor
 * is passed over, and that a failover does not wait for a leader's report.
 *
 * <p>Whenever the cluster comes to rest, each broker that the controller reaches must have the controller's view: the
 * same brokers, leaders, epochs, ISRs, replicas and offline replicas.
 *
 * <p>{@code LastSurvivorTest} runs the first and the third history with two nodes. The simulator has these limits:
 *
 * <ul>
 *   <li>Promise (e) is checked for one cut at a time. Sockets have no TLS, logins or host names.
 *   <li>A broker's metadata may keep partitions that the controller no longer has.
 *   <li>Topics that were removed by hand are not checked.
 *   <li>The leader's wait for {@code acks=1} is a model, and no leader resigns. A leader asks at once to remove a
 *       follower that does not fetch.
 *   <li>Promises (b) and (c) are not checked for a partition's first state or the members that a reassignment removes,
 *       and any order of candidates passes.
 *   <li>Worlds with Kafka's controller or old brokers have no moves, deletions or garbage. The former also have no
 *       failed directories, forged epochs or trial of healing.
 *   <li>A flush takes no time. The check demands it after a verdict, and of a leader that removes a follower for the
 *       sake of {@code acks=1}, but not of its successor.
 *   <li>Copies ignore their rate, disks never fill, and healing plans without sizes.
 *   <li>The decision to move a session, and rare sequences of silence, crashes and failovers, have tests of their own.
 *   <li>Where Kafka needs an operator, the simulation acts as one.
 * </ul>
 */
package io.regent.controller.sim;
