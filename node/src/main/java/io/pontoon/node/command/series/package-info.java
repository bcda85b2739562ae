/**
 * Time series: their compressed blocks, and the TS commands. Each command touches only the series
 * that it names; {@code LinkedCall} carries the effects of compaction rules to the others.
 */
package io.pontoon.node.command.series;
