/**
 * Transactions whose keys are in several groups: what each group's part is, and the rounds by which
 * all of them commit it or none. Called by {@code router.client}. Must not know connections, nor
 * the order of a client's commands.
 */
package io.pontoon.router.transaction;
