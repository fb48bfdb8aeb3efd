/**
 * This package defines {@code regent feature}.
 *
 * <p>Begin with {@code FeatureCommand}.
 */
package io.regent.cli.feature;
