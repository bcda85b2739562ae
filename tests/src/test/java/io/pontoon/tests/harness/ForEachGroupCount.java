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
 * Without it a class runs once, on six groups.
 *
 * <p>A class template is not concurrent by default: the thread that should run the simulations
 * would first queue for the shared cluster. The lock keeps the class's own tests sequential.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
@ClassTemplate
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(TargetExtension.LOCK)
public @interface ForEachGroupCount {}
