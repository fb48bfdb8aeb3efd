/**
 * This package adds the drills, comparisons and benchmarks to the {@code regent} command. Its jar is on no server's
 * class path.
 *
 * <p>Begin with {@code LabCommands}.
 */
package io.regent.lab;
