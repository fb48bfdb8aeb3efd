/** Simulated members of consumer groups (KIP-848) for drills and benchmarks, and the checks of their assignments. */
package io.regent.lab.group;
