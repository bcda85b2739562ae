/** Sparse arrays and their commands, whose names begin with AR. */
package io.pontoon.node.command.array;
