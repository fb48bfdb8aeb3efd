/**
 * This package defines {@code regent disks}.
 *
 * <p>Begin with {@code DisksCommand}.
 */
package io.regent.cli.disks;
