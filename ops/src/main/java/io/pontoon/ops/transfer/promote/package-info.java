/** Promotes a standby cluster, a Redis or a Valkey that follows a mirror. */
package io.pontoon.ops.transfer.promote;
