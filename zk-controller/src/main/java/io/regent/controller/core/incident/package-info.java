/**
 * This package turns what one node sees into the steps of incidents. It is pure, and no decision depends on it.
 *
 * <p>Begin with {@code IncidentTracker}. {@code IncidentLog} groups the steps, and {@code IncidentRecorder} stores
 * them.
 */
package io.regent.controller.core.incident;
