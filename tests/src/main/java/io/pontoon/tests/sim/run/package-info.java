/**
 * The kinds of simulation, and {@code pontoon simulate}.
 *
 * <h2>Pipelines</h2>
 *
 * <p>Order between groups is not required of commands in flight during a disruption or in the 1.2 s
 * after it. Two faults widen races and are not disruptions: {@code lag} delays one link after the
 * other by up to 150 ms, and {@code full-buffers} makes leaders refuse batches for up to 20 ms.
 * {@code --pipeline-order executed} checks an order that Pontoon does not guarantee.
 *
 * <p>In worlds with {@code lag}, pipelines change their mix about every second. In three phases of
 * four, all of them use a few keys in two groups and at most one feature: transactions, {@code
 * SORT} patterns, expiry, blocking moves, messages or slow scripts. {@code RaceVariants} lists the
 * faults that these phases must catch. Races between an expiry and a lock or reservation are too
 * rare for them, and have only scenarios.
 */
package io.pontoon.tests.sim.run;
