/**
 * This package serves a broker's read-only HTTP endpoint: metrics, health checks, the cluster as JSON and the live
 * page.
 *
 * <p>Begin with {@code HttpAdminEndpoint} and {@code Pages}.
 */
package io.regent.view;
