/**
 * The benchmarks behind {@code ops/bench/run}. {@link io.pontoon.tests.bench.Driver} runs the named
 * {@link io.pontoon.tests.bench.Workloads}; each starts a {@link
 * io.pontoon.tests.bench.harness.Cluster} of real processes and sends it a {@link
 * io.pontoon.tests.bench.harness.Load}.
 */
package io.pontoon.tests.bench;
