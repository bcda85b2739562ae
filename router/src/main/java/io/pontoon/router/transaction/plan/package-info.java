/**
 * Transactions whose commands depend on earlier replies, such as scripts: they are planned by trial
 * runs, and the plan is then prepared.
 *
 * <p>Time and random seeds are part of the plan, or {@code XADD *} and {@code SPOP} would never
 * validate. A call whose result is discarded is assumed to succeed, and that is validated too.
 * After a conflict the router locks the keys used; after eight conflicts over new keys, all keys.
 *
 * <p>To read in bulk, the router runs the script a second time with guessed replies and tries those
 * calls together. The real run takes a prefetched reply only if it has made the same writes to that
 * key.
 */
package io.pontoon.router.transaction.plan;
