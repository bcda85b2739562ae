/**
 * Compatibility with released builds. For each release, {@code ops/record-release} stores a data
 * directory that it wrote, what it read from that directory, its public names and its replies in
 * {@code tests/src/test/resources/releases}. The tests here compare the current build with these
 * records.
 */
package io.pontoon.tests.release;
