/**
 * The {@code pontoon} command line: one class for each verb, with its options, help and output.
 * Only the main class and the verbs of other modules depend on it.
 */
package io.pontoon.ops.cli;
