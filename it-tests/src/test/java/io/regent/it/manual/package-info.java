/** Checks of the manual against the repository. */
package io.regent.it.manual;
