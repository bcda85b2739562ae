/** Decides how a command of a source's replication stream or AOF is replayed in Pontoon. */
package io.pontoon.ops.transfer.command;
