/**
 * The four ways to execute a command that needs data of one group in another: by single elements,
 * by fetching whole values, by staging large values in pieces, and by merging sketches in slices.
 * They decide what is sent; the transaction sends it.
 *
 * <h2>Large values across groups</h2>
 *
 * <p>Above 256 KiB, or 16 MiB for a read, the router locks the keys and copies the sources in
 * pieces to the destination's group. The pieces are marked for lazy freeing until the commit, so an
 * abort needs no cleanup.
 *
 * <p>Clients of these keys wait while the copy progresses. A router asks the groups at which its
 * commands have waited long, and {@code CopyProgress} extends the deadlines.
 *
 * <p>Rejected: copying without locks, which needs a change listener that outlives leaders; a hidden
 * growing key, which eviction and backups would see half built.
 *
 * <h2>Long merges</h2>
 *
 * <p>A merge of many sketches is a transaction even within one group, because only held keys stay
 * the same between its slices. The slices keep the order of the sources, on which a t-digest
 * depends. Rejected: one partial digest from each group, which would change the estimates with the
 * placement of the keys.
 */
package io.pontoon.router.transaction.transfer;
