package io.regent.controller.core.event;

/**
 * The version of a znode that was read. Immutable.
 *
 * @param czxid the transaction that created it
 * @param version its {@code dataVersion} then
 */
public record ReadZnode(String path, long czxid, int version) {}
