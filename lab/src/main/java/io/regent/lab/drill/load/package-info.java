/** The records that a drill writes and reads, and the check that none is lost. */
package io.regent.lab.drill.load;
