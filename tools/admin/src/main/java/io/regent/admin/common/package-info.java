/**
 * This package holds what all tools share: failures, input files, units and the installation's directory.
 *
 * <p>Begin with {@code CommandFailure}.
 */
package io.regent.admin.common;
