/** Log directories, failing disks, and the data that earlier releases stored. */
package io.regent.it.storage;
