/**
 * The parsers, each fed with mutations of sound inputs: a few in each build, and as many as {@code
 * -Dhostile.inputs} says. Nobody calls this. Must not need a cluster of processes.
 */
package io.pontoon.tests.fuzz;
