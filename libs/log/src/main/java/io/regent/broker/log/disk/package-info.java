/**
 * This package handles disks that are full or stalled, and shortages of file descriptors. It also paces background
 * writes. Begin with {@code DiskSpace} and {@code PendingWrites}.
 */
package io.regent.broker.log.disk;
