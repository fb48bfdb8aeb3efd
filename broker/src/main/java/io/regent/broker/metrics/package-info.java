/** Meters and histograms that are cheap enough for every request, and look like Yammer's own to their readers. */
package io.regent.broker.metrics;
