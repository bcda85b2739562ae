/**
 * The one verdict on the cluster's health. {@code HealthMonitor} gathers the facts, the pure {@code
 * Diagnosis} judges them, and the console, {@code INFO}, the doctors and the metrics show the
 * resulting {@code Verdict}.
 *
 * <h2>Design decisions</h2>
 *
 * <p>All views of the cluster's health must agree. So nodes and routers report only measurements,
 * from the series that the alerts read, and the pure {@code Diagnosis} judges them. Nodes relay the
 * routers' reports in their status, so one round of requests has all facts and needs no leader.
 *
 * <p>The verdict is not replicated, because it matters most when the meta group is down. Probes
 * ignore it, since restarting a process cures few of its problems.
 *
 * <p>If {@code INFO} cannot count the keys, it gives the last counts with their age, because
 * redis_exporter turns a missing count into 0.
 */
package io.pontoon.router.health;
