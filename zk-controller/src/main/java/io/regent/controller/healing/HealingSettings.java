package io.regent.controller.healing;

/** The keys {@code regent.healing.*}. Immutable. */
public record HealingSettings(boolean enabled, long delayMs, int maxDeadBrokers, long bytesPerSecond) {}
