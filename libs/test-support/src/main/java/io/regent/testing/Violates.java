package io.regent.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Declares the invariants that a test violates on purpose. {@link InvariantCheck} requires exactly these. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Violates {
    /** A part of each violation's message. A violation may occur more than once. */
    String[] value();
}
