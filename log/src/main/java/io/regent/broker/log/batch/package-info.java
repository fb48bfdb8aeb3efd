/** Checks and splits record batches before they are appended; knows no log. */
package io.regent.broker.log.batch;
