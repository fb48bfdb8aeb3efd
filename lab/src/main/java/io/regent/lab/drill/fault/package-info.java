/** The faults of a drill, a class each: what it does, how it is undone, and what should happen. */
package io.regent.lab.drill.fault;
