/**
 * Time series: their compressed blocks, and the TS commands. Each command touches only the series
 * that it names; {@code LinkedCall} carries the effects of compaction rules to the others.
 *
 * <h2>Design decisions</h2>
 *
 * <p>Samples are stored as differences of their decimal digits. Redis uses the XOR of the values'
 * bits, which takes six or seven bytes for a step from 20.51 to 20.52. Dumps are converted to that
 * encoding.
 *
 * <p>A {@code TS.ADD} names one key, but a rule may lead to any group. Treating every sample as a
 * transaction would slow down all series. Instead, the source holds each rule's open bucket, and
 * its group refuses, without any change, only the commands that need another series. The router
 * then plans these as it plans a script with undeclared keys. A leader reserves a series with rules
 * only for samples that stay in their open buckets, so nothing in a pipeline overtakes a refused
 * sample. A {@code MULTI} block with {@code RENAME} takes the usual path, and its group refuses it
 * as a whole if the key is part of a rule.
 *
 * <p>{@code ts-compaction-policy} would let any {@code TS.ADD} create further keys. Leaders could
 * then reserve no new key for a sample, so it is left out.
 *
 * <p>A late sample makes each rule read its bucket again, once for each command, and routers
 * combine a pipeline's samples into one command. Rejected: adjusting a stored sum, or adding up
 * sums of blocks. Both round differently from a sum in the order of time, so a destination would
 * differ from a query of its source, and from Redis in an import.
 *
 * <p>A rule counts only while both series name each other. Deletion, expiry and eviction therefore
 * touch one key, and the other end is removed when it is next used.
 *
 * <p>Each replica indexes labels with the same tables as search does. The index follows the stored
 * entries, so snapshots, slot moves and undone transactions need no code for it.
 */
package io.pontoon.node.command.series;
