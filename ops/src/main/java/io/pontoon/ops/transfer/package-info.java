/**
 * Moves data into Pontoon from what {@code ops.source} reads, compares both sides, and saves a
 * cluster's keys in one file. It writes to Pontoon as any client does, and must know nothing of how
 * nodes keep keys.
 */
package io.pontoon.ops.transfer;
