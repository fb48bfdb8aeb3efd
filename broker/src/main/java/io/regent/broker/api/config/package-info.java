/**
 * This package serves the requests that describe and change configuration, client quotas and SCRAM credentials.
 *
 * <p>Begin with {@code DescribeConfigsHandler} and {@code AlterConfigsHandler}.
 */
package io.regent.broker.api.config;
