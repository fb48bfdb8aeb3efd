/**
 * This package reads a cluster without changing it, and reports what would happen if a node joined.
 *
 * <p>Begin with {@code Check} and {@code Observation}.
 */
package io.regent.admin.check;
