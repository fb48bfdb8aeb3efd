/** Reads the silences that the nodes have measured, and says how often each timeout would have fired. */
package io.regent.admin.silences;
