/**
 * The inner loops of vector distances, with SIMD instructions and without. Both add in the same
 * order, so a distance has the same bits on every machine. Start with {@code Sums}.
 */
package io.pontoon.node.distance;
