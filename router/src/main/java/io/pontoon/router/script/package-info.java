/**
 * Scripts and functions as a router sees them: which ones the cluster knows, and how those run that
 * no single group can. Called by {@code router.client}; must not know connections or sockets.
 *
 * <p>Function libraries are a hidden key, so replication, migration and backups need no code for
 * them.
 *
 * <p>Each loop caches that key and the compiled scripts under a {@code CatalogLease} of 100 ms,
 * which it renews in the background for a minute after a call. A change is acknowledged when all
 * leases have ended. A loop more than about 40 ms from the key's leader first writes a longer
 * lease, of up to 900 ms, into the key's header ({@code LeaseTerms}). So whoever replaces a value
 * has read how long to wait, and needs no other group.
 *
 * <p><b>Rejected:</b> a stamp of the catalog that groups check. A change would have to reach every
 * group or wait for a long lease, and reserved runs and replica reads cannot be refused.
 *
 * <p>After about eight refusals of a script by its group, or three for exceeding a limit, the
 * router skips the group for a second. Each script that exceeds its step budget halves the budget
 * of the next in the same batch, down to 50,000 steps.
 */
package io.pontoon.router.script;
