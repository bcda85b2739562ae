package io.pontoon.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the public constant of a record that stands for a field which is not there, and is not
 * written. So a message can gain a field of that type and keep its bytes until the field is used.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface WhenAbsent {}
