/**
 * The types that the two halves of {@code pontoon mirror} share: {@code ops.mirror.follow} replays
 * a continuous backup and produces batches, and {@code ops.mirror.serve} serves them to followers.
 */
package io.pontoon.ops.mirror;
