/**
 * This package has the names of logs' directories, and the formats of the small files beside the segments. Begin with
 * {@code LogListing} and {@code MetadataFiles}.
 */
package io.regent.broker.log.files;
