package io.regent.broker.api.records.session;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Who opened a fetch session. Nobody else can use or close it, since its responses name its topics.
 *
 * @param follower whether the fetch has a replica id, and its sender the right to use one
 */
public record SessionOwner(KafkaPrincipal principal, boolean follower) {}
