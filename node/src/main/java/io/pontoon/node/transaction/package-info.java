/**
 * One group's part in transactions over several groups: who holds which keys, who waits for them,
 * and what became of each transaction. Called by {@code command} and {@code replica}. Pure; must
 * not know what commands do.
 *
 * <p>A long script within one group also holds the keys that have expired since it began, so that
 * time stands still for it. A replica postpones snapshots until the script's transaction ends.
 *
 * <p>A command that meets a lock waits in the group's state. A slot moves only when none of its
 * keys is locked.
 */
package io.pontoon.node.transaction;
