/** Certificates and users for a secured cluster on one machine. */
package io.regent.local;
