/**
 * This package defines {@code regent quota}.
 *
 * <p>Begin with {@code QuotaCommand}.
 */
package io.regent.cli.quota;
