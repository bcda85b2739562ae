/**
 * Scripts and functions as a router sees them: which ones the cluster knows, and how those run that
 * no single group can. Called by {@code router.client}; must not know connections or sockets.
 *
 * <p>Function libraries are a hidden key, so replication, migration and backups need no code for
 * them. Routers cache it under a 100 ms lease.
 *
 * <p>After about eight refusals of a script by its group, or three for exceeding a limit, the
 * router skips the group for a second. Each script that exceeds its step budget halves the budget
 * of the next in the same batch, down to 50,000 steps.
 */
package io.pontoon.router.script;
