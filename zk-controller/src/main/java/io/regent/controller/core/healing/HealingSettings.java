package io.regent.controller.core.healing;

/** The values of the keys {@code regent.healing.*}. Immutable. */
public record HealingSettings(boolean enabled, long delayMs, int maxDeadBrokers, long bytesPerSecond) {}
