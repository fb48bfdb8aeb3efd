/** {@code regent incidents}: the failures that a cluster has had, and how close its nodes came to a verdict. */
package io.regent.cli.incidents;
