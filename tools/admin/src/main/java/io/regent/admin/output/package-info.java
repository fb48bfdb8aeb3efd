/**
 * This package writes results and progress as text, tables and JSON.
 *
 * <p>Begin with {@code Output}.
 */
package io.regent.admin.output;
