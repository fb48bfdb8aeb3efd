/**
 * The backup of a cluster's znodes, and their restore under logs that are newer than the backup.
 *
 * <p>A restore has four steps, each of which can be repeated:
 *
 * <ol>
 *   <li>{@link RestoreSteps#begin} replaces {@code /cluster/id} by the id of the restore. From then on no node starts.
 *   <li>{@link LogLister} lists each broker's logs under the broker's own locks. A listing with the id of the restore
 *       is therefore current.
 *   <li>{@link RestorePlan} decides the topics, and {@link RestoredZnodes} their znodes. {@code /cluster/id} is written
 *       last, so no node sees a part of them.
 *   <li>A backup cannot show that a retention was raised later, so all topics start under a hold
 *       ({@link HoldOverrides}), until the operator asks for the {@link Release}.
 * </ol>
 */
package io.regent.admin.backup;
