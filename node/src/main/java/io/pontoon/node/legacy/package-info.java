/**
 * Converts a data directory of Pontoon's first format, which held strings only. Nothing else reads
 * that format. Each log entry and snapshot keeps its index and term, so every node is converted
 * alone and Raft reconciles their logs afterwards as after any restart.
 */
package io.pontoon.node.legacy;
