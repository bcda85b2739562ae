/**
 * Helpers that the tests of several modules and the benchmarks share. They are part of the
 * simulator's artifact, and no server loads them.
 */
package io.pontoon.common.testing;
