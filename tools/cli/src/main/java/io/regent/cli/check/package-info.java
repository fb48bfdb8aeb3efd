/**
 * This package implements {@code regent check}, which reads a cluster without changing it and reports what would happen
 * if a node joined.
 *
 * <p>Begin with {@code Check}, {@code Observation} and {@code TakeoverPreview}.
 */
package io.regent.cli.check;
