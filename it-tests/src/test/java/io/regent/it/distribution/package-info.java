/** The archive, its scripts and the container image, run as their users run them. */
package io.regent.it.distribution;
