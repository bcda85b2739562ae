/**
 * Compatibility with released builds. For each release, {@code ops/record-release} stores a data
 * directory that it wrote, what it read from that directory, and its public names in {@code
 * tests/src/test/resources/releases}. The tests here compare the current build with these records.
 */
package io.pontoon.tests.release;
