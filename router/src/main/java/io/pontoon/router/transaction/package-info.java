/**
 * Transactions whose keys are in several groups: the prepare round by which all groups commit or
 * none, and the driver that queues, batches and retries. Must not know connections, nor the order
 * of a client's commands.
 *
 * <p>Transactions of one router loop that wait for the same key are sent as one, so a hot key is
 * locked once for many clients. Conditional transactions travel alone.
 *
 * <p>{@code FLUSHALL}, {@code FLUSHDB} and {@code SWAPDB} lock all keys and execute only at the
 * commit. With everything locked they cannot fail, and undoing them would be expensive.
 */
package io.pontoon.router.transaction;
