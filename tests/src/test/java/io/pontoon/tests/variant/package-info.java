/**
 * Who tests the tester: real code with one thing wrong in it, each of which a simulation must
 * notice. The source is taken from the tree, changed, compiled in memory and run in the simulation
 * together with everything around it. {@code RaftVariants} and {@code ClusterVariants} are the
 * tables; tests alone look in here.
 *
 * <h2>Running the variants</h2>
 *
 * <p>{@code PageVariants} restores the faults by which two values have shared their pages. Its
 * worlds have only rounds with large values, and their leaders run the structural check after every
 * entry.
 *
 * <p>{@code mvn verify} runs one variant in 150, and {@code -Dvariants.turns=1} runs all. {@code
 * -Dvariants.report=true} also measures the means, and writes the tables to {@code
 * tests/target/variants.md}. A variant finds its place by exact source text, so update it when you
 * edit that code.
 */
package io.pontoon.tests.variant;
