/**
 * This package holds the options that the plan and maintenance commands share.
 *
 * <p>Begin with {@code ClusterAccess}.
 */
package io.regent.cli.operations;
