/**
 * The workload {@code stages}, which runs the real router and three real nodes on one thread and in
 * virtual time. Every run then executes the same batches, so processor times can be compared far
 * more closely than the rates of real processes. System calls for sockets, syncs, and cache misses
 * between processes are not included.
 */
package io.pontoon.tests.bench.stages;
