package io.regent.controller.status;

/**
 * This node found that another one is dead. Immutable.
 *
 * @param evidence what was observed
 */
public record NoticedDeath(int brokerId, long noticedMs, String evidence) {}
