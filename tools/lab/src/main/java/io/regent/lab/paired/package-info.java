/**
 * This package compares running systems by moving a load between them in short slices. Whatever disturbs the machine
 * for longer than a round disturbs all of them alike, and so cancels out of that round's ratio. The package knows no
 * kind of load.
 *
 * <p>Begin with {@code Rounds} and {@code Party}.
 */
package io.regent.lab.paired;
