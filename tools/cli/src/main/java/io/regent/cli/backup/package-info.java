/** {@code regent backup}: the backup of a cluster's znodes, and the steps of a restore. */
package io.regent.cli.backup;
