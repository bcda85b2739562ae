package io.pontoon.tests.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs a test class that uses {@link TargetExtension} once for each of the {@link GroupCounts}.
 * Without this annotation a class runs once, on six groups.
 *
 * <p>JUnit does not run a class template concurrently by default. The class would then wait for the
 * shared cluster on the thread that should be running the simulations. So this annotation requests
 * concurrent execution, and its lock keeps the class's own tests sequential.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
@ClassTemplate
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(TargetExtension.LOCK)
public @interface ForEachGroupCount {}
