/** Sorted set commands, and the geo commands, which store positions as scores. */
package io.pontoon.node.command.zset;
