/**
 * Cuckoo filters, count-min sketches, top-k sketches and t-digests. They hash, estimate and dump as
 * Redis does, so an imported sketch keeps its answers.
 */
package io.pontoon.node.command.sketch;
