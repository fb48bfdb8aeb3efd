package io.regent.it.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Each node of this test class starts in a new JVM by its own program, and ends by a signal. A class needs that if it
 * guards a crash, a first start or an exit, or if it reads what belongs to a whole JVM, such as its MBeans.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ColdJvms {}
