/**
 * Transactions whose keys are in several groups: the prepare round by which all groups commit or
 * none, and the driver that queues, batches and retries. Must not know connections, nor the order
 * of a client's commands.
 */
package io.pontoon.router.transaction;
