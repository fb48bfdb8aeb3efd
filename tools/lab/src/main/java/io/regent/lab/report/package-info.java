/**
 * This package models the results of a command, and renders them as text, JSON and HTML.
 *
 * <p>Begin with {@code Report} and {@code Table}.
 */
package io.regent.lab.report;
