/**
 * Real processes on hosts with a network between them, for tests and benchmarks. {@code Hosts} runs
 * any program on a host, {@code ProductionCluster} sets Pontoon up on them as the production guide
 * does, and {@code SteadyClients} checks what clients get. It needs Linux, root, gcc and iproute2.
 *
 * <p>Each host is a network namespace whose only device leads to {@code switch.c}, which delays,
 * paces and drops packets for each direction of each link. TCP is the kernel's own. No namespace
 * has a route out, and the machine's own network is not changed.
 *
 * <p>Rejected: {@code tc netem}, which many kernels of virtual machines lack; a TCP proxy, which
 * acknowledges what it has not delivered and cannot drop packets by size. {@code pontoon verify}
 * keeps its bridge, which only cuts links and so needs no compiler.
 */
package io.pontoon.tests.network;
