/** The clusters that a drill runs on: those that it starts itself, and the user's. */
package io.regent.lab.drill.system;
