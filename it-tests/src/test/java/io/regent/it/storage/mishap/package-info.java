/**
 * What operators do to the files of logs, and what that costs consumers.
 *
 * <p>{@link MishapTable} lists the rows. Each {@link Row} has its own topic, and the rows of one {@link Scene} share a
 * cluster. {@link SceneRun} plays a scene on one {@link Product}, and returns an {@link Outcome} for each row.
 * {@link Comparison} judges the outcomes of this build by those of the other products.
 */
package io.regent.it.storage.mishap;
