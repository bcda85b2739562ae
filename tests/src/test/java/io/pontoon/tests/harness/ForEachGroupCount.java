package io.pontoon.tests.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.ClassTemplate;

/**
 * Runs a test class that uses {@link TargetExtension} once for each of the {@link GroupCounts}.
 * Without it a class runs once, on six groups.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
@ClassTemplate
public @interface ForEachGroupCount {}
