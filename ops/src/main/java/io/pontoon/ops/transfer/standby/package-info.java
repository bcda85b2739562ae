/** Asks a standby cluster for its role, and whether it can hold a mirror's dump. */
package io.pontoon.ops.transfer.standby;
